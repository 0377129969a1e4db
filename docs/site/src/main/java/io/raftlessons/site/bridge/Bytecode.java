package io.raftlessons.site.bridge;

import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;
import org.objectweb.asm.commons.Method;
import org.objectweb.asm.tree.ClassNode;

/** Generates the pieces of bytecode that several writers of this package need. */
final class Bytecode {
  private Bytecode() {}

  static GeneratorAdapter addMethod(ClassNode type, int access, String name, String descriptor) {
    return new GeneratorAdapter(
        type.visitMethod(access, name, descriptor, null, null), access, name, descriptor);
  }

  /** Emits code that casts or unboxes the reference on top of the stack to a type. */
  static void fromRef(GeneratorAdapter code, Type type) {
    switch (type.getSort()) {
      case Type.LONG -> unbox(code, Long.class, type);
      case Type.FLOAT -> unbox(code, Float.class, type);
      case Type.DOUBLE -> unbox(code, Double.class, type);
      default -> code.checkCast(type);
    }
  }

  /** Unboxes through the final wrapper class, not {@code Number}, so that TeaVM can inline it. */
  private static void unbox(GeneratorAdapter code, Class<?> wrapper, Type primitive) {
    code.checkCast(Type.getType(wrapper));
    code.invokeVirtual(
        Type.getType(wrapper), new Method(primitive.getClassName() + "Value", "()" + primitive));
  }

  static byte[] toBytes(ClassNode type) {
    ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_FRAMES);
    type.accept(writer);
    return writer.toByteArray();
  }
}
