package io.raftlessons.site.interpreter;

import static org.objectweb.asm.Opcodes.*;

import java.util.ArrayList;
import java.util.List;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Writes {@code toString}, {@code hashCode} or {@code equals} of a record, with the JDK's results.
 */
final class RecordMethods {
  private static final String BUILDER = "java/lang/StringBuilder";
  private static final String OBJECTS = "java/util/Objects";
  private static final String OBJECT = "Ljava/lang/Object;";

  private final MethodNode code;
  private final String recordName;

  /** The getters of the fields, in the order of the components. */
  private final List<Handle> fields = new ArrayList<>();

  private RecordMethods(MethodNode code, InvokeDynamicInsnNode site) {
    this.code = code;
    recordName = ((Type) site.bsmArgs[0]).getInternalName();
    for (int i = 2; i < site.bsmArgs.length; i++) {
      fields.add((Handle) site.bsmArgs[i]);
    }
  }

  static void write(ClassNode helper, InvokeDynamicInsnNode site, int line) {
    MethodNode code =
        DynamicCalls.addMethod(helper, ACC_STATIC, DynamicCalls.ENTRY, site.desc, line, "()V");
    RecordMethods methods = new RecordMethods(code, site);
    switch (site.name) {
      case "toString" -> methods.writeToString();
      case "hashCode" -> methods.writeHashCode();
      default -> methods.writeEquals();
    }
  }

  private void writeToString() {
    code.visitTypeInsn(NEW, BUILDER);
    code.visitInsn(DUP);
    code.visitMethodInsn(INVOKESPECIAL, BUILDER, "<init>", "()V", false);
    code.visitLdcInsn(Type.getObjectType(recordName));
    code.visitMethodInsn(
        INVOKEVIRTUAL, "java/lang/Class", "getSimpleName", "()Ljava/lang/String;", false);
    append(OBJECT);
    appendText("[");
    String separator = "";
    for (Handle field : fields) {
      appendText(separator + field.getName() + "=");
      Type type = load(0, field);
      boolean isSmall = type.getSort() == Type.BYTE || type.getSort() == Type.SHORT;
      append(isSmall ? "I" : type.getSort() >= Type.ARRAY ? OBJECT : type.getDescriptor());
      separator = ", ";
    }
    appendText("]");
    code.visitMethodInsn(INVOKEVIRTUAL, BUILDER, "toString", "()Ljava/lang/String;", false);
    code.visitInsn(ARETURN);
  }

  private void appendText(String text) {
    code.visitLdcInsn(text);
    append(OBJECT);
  }

  private void append(String descriptor) {
    code.visitMethodInsn(
        INVOKEVIRTUAL, BUILDER, "append", "(" + descriptor + ")L" + BUILDER + ";", false);
  }

  private void writeHashCode() {
    code.visitInsn(ICONST_0);
    for (Handle field : fields) {
      code.visitIntInsn(BIPUSH, 31);
      code.visitInsn(IMUL);
      Type type = load(0, field);
      if (type.getSort() >= Type.ARRAY) {
        code.visitMethodInsn(INVOKESTATIC, OBJECTS, "hashCode", "(" + OBJECT + ")I", false);
      } else if (type.getSort() == Type.BOOLEAN || !Slots.holdsInt(type)) {
        callWrapper(type, "hashCode", "(" + type + ")I");
      }
      code.visitInsn(IADD);
    }
    code.visitInsn(IRETURN);
  }

  private void writeEquals() {
    Label different = new Label();
    code.visitVarInsn(ALOAD, 1);
    code.visitTypeInsn(INSTANCEOF, recordName);
    code.visitJumpInsn(IFEQ, different);
    for (Handle field : fields) {
      load(0, field);
      Type type = load(1, field);
      if (type.getSort() >= Type.ARRAY) {
        code.visitMethodInsn(INVOKESTATIC, OBJECTS, "equals", "(" + OBJECT + OBJECT + ")Z", false);
        code.visitJumpInsn(IFEQ, different);
      } else if (Slots.holdsInt(type)) {
        code.visitJumpInsn(IF_ICMPNE, different);
      } else {
        callWrapper(type, "compare", "(" + type + type + ")I");
        code.visitJumpInsn(IFNE, different);
      }
    }
    code.visitInsn(ICONST_1);
    code.visitInsn(IRETURN);
    code.visitLabel(different);
    code.visitInsn(ICONST_0);
    code.visitInsn(IRETURN);
  }

  private void callWrapper(Type primitive, String name, String descriptor) {
    String wrapper = DynamicCalls.wrapper(primitive).getInternalName();
    code.visitMethodInsn(INVOKESTATIC, wrapper, name, descriptor, false);
  }

  /** Pushes a field of the record that a local variable holds, and returns the field's type. */
  private Type load(int variable, Handle field) {
    code.visitVarInsn(ALOAD, variable);
    code.visitFieldInsn(GETFIELD, recordName, field.getName(), field.getDesc());
    return Type.getType(field.getDesc());
  }
}
