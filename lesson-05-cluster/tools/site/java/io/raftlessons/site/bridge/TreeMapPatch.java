package io.raftlessons.site.bridge;

import static org.objectweb.asm.Opcodes.*;

import java.io.IOException;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.Label;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Lets TeaVM's {@code TreeMap} replace a value during an iteration, as the JDK's does. Leaders do
 * this with their followers' indexes, and TeaVM would throw a {@code
 * ConcurrentModificationException}. A substitute cannot mend this, because it cannot see the nodes.
 */
final class TreeMapPatch {
  private static final String MAP = "org/teavm/classlib/java/util/TTreeMap";
  private static final String NODE = MAP + "$TreeNode";
  private static final String OBJECT = "Ljava/lang/Object;";

  private TreeMapPatch() {}

  /** Returns the class with a {@code put} that first tries to set the value of an existing node. */
  static ClassNode patched() throws IOException {
    ClassNode type = new ClassNode();
    new ClassReader(MAP).accept(type, ClassReader.SKIP_FRAMES);
    MethodNode put =
        type.methods.stream().filter(each -> each.name.equals("put")).findFirst().orElseThrow();
    MethodNode start = new MethodNode();
    Label absent = new Label();
    start.visitVarInsn(ALOAD, 0);
    start.visitVarInsn(ALOAD, 1);
    start.visitMethodInsn(INVOKEVIRTUAL, MAP, "findExact", "(" + OBJECT + ")L" + NODE + ";", false);
    start.visitInsn(DUP);
    start.visitJumpInsn(IFNULL, absent);
    start.visitVarInsn(ALOAD, 2);
    start.visitMethodInsn(INVOKEVIRTUAL, NODE, "setValue", "(" + OBJECT + ")" + OBJECT, false);
    start.visitInsn(ARETURN);
    start.visitLabel(absent);
    start.visitInsn(POP);
    put.instructions.insert(start.instructions);
    return type;
  }
}
