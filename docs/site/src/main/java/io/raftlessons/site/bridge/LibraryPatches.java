package io.raftlessons.site.bridge;

import static org.objectweb.asm.Opcodes.*;

import java.io.IOException;
import java.util.List;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Patches the bytecode of some methods of TeaVM's library. A substitute cannot replace these
 * methods, because they use private members.
 */
final class LibraryPatches {
  private static final String UTIL = "org/teavm/classlib/java/util/";

  /** The check that the patched immutable list calls in the browser. */
  public static final class Check {
    private Check() {}

    public static void index(int index, int size) {
      if (index < 0 || index >= size) {
        throw new ArrayIndexOutOfBoundsException(
            "Index " + index + " out of bounds for length " + size);
      }
    }
  }

  private LibraryPatches() {}

  /** Returns the patched classes of TeaVM's library. */
  static List<ClassNode> all() throws IOException {
    return List.of(immutableList(), dequeIterator());
  }

  /**
   * Makes the immutable list check the index in {@code get}. A test takes the first message from
   * such a list. If the student has sent none, the test would go on with {@code undefined}.
   */
  private static ClassNode immutableList() throws IOException {
    ClassNode type = read(UTIL + "TTemplateCollections$ImmutableArrayList");
    MethodNode start = new MethodNode();
    start.visitVarInsn(ILOAD, 1);
    start.visitVarInsn(ALOAD, 0);
    start.visitMethodInsn(INVOKEVIRTUAL, type.name, "size", "()I", false);
    start.visitMethodInsn(INVOKESTATIC, Type.getInternalName(Check.class), "index", "(II)V", false);
    method(type, "get").instructions.insert(start.instructions);
    return type;
  }

  /**
   * Makes the iterator of an {@code ArrayDeque} step back when {@code remove} has moved the later
   * elements to the left. TeaVM steps forward, so {@code removeIf} skips elements and sees null.
   */
  private static ClassNode dequeIterator() throws IOException {
    ClassNode type = read(UTIL + "TArrayDeque$1");
    for (AbstractInsnNode node : method(type, "remove").instructions) {
      if (node instanceof MethodInsnNode call && call.name.equals("modInc")) {
        call.name = "modDec";
        return type;
      }
    }
    throw new IllegalStateException(type.name + ".remove does not call modInc. Remove its patch.");
  }

  private static ClassNode read(String name) throws IOException {
    ClassNode type = new ClassNode();
    new ClassReader(name).accept(type, ClassReader.SKIP_FRAMES);
    return type;
  }

  private static MethodNode method(ClassNode type, String name) {
    return type.methods.stream().filter(each -> each.name.equals(name)).findFirst().orElseThrow();
  }
}
