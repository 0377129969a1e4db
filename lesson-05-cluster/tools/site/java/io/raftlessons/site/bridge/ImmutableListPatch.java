package io.raftlessons.site.bridge;

import static org.objectweb.asm.Opcodes.ALOAD;
import static org.objectweb.asm.Opcodes.ILOAD;
import static org.objectweb.asm.Opcodes.INVOKESTATIC;
import static org.objectweb.asm.Opcodes.INVOKEVIRTUAL;

import java.io.IOException;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Lets TeaVM's immutable list check the index in {@code get}. A test takes the first message from
 * such a list. If the student has sent none, the test would go on with {@code undefined}.
 */
final class ImmutableListPatch {
  private static final String LIST =
      "org/teavm/classlib/java/util/TTemplateCollections$ImmutableArrayList";

  /** The check that the patched class calls in the browser. */
  public static final class Check {
    private Check() {}

    public static void index(int index, int size) {
      if (index < 0 || index >= size) {
        throw new ArrayIndexOutOfBoundsException(
            "Index " + index + " out of bounds for length " + size);
      }
    }
  }

  private ImmutableListPatch() {}

  static ClassNode patched() throws IOException {
    ClassNode type = new ClassNode();
    new ClassReader(LIST).accept(type, ClassReader.SKIP_FRAMES);
    MethodNode get =
        type.methods.stream().filter(each -> each.name.equals("get")).findFirst().orElseThrow();
    MethodNode start = new MethodNode();
    start.visitVarInsn(ILOAD, 1);
    start.visitVarInsn(ALOAD, 0);
    start.visitMethodInsn(INVOKEVIRTUAL, LIST, "size", "()I", false);
    start.visitMethodInsn(INVOKESTATIC, Type.getInternalName(Check.class), "index", "(II)V", false);
    get.instructions.insert(start.instructions);
    return type;
  }
}
