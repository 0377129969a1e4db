package io.raftlessons.site.interpreter;

import static org.objectweb.asm.Opcodes.*;

import java.lang.runtime.SwitchBootstraps;
import org.objectweb.asm.ConstantDynamic;
import org.objectweb.asm.Label;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Writes the method that selects a case of a switch with patterns, as {@link SwitchBootstraps}
 * specifies it. The method returns the index of the first matching label, the number of labels if
 * none matches, or -1 for null.
 */
final class PatternSwitch {
  /** The variable with the value that the switch examines. */
  private static final int SELECTOR = 0;

  /** The variable with the index of the first label to try. It is above 0 after a failed guard. */
  private static final int RESTART = 1;

  private final MethodNode code;

  /** Whether a string among the labels is the name of an enum constant. */
  private final boolean overEnum;

  private PatternSwitch(MethodNode code, boolean overEnum) {
    this.code = code;
    this.overEnum = overEnum;
  }

  static void write(ClassNode helper, InvokeDynamicInsnNode site, int line) {
    MethodNode code =
        DynamicCalls.addMethod(helper, ACC_STATIC, DynamicCalls.ENTRY, site.desc, line, "()V");
    new PatternSwitch(code, site.bsm.getName().equals("enumSwitch")).writeSelection(site.bsmArgs);
  }

  private void writeSelection(Object[] labels) {
    Label notNull = new Label();
    code.visitVarInsn(ALOAD, SELECTOR);
    code.visitJumpInsn(IFNONNULL, notNull);
    returnIndex(-1);
    code.visitLabel(notNull);
    for (int i = 0; i < labels.length; i++) {
      Label next = new Label();
      code.visitVarInsn(ILOAD, RESTART);
      code.visitLdcInsn(i);
      code.visitJumpInsn(IF_ICMPGT, next);
      match(labels[i], next);
      returnIndex(i);
      code.visitLabel(next);
    }
    returnIndex(labels.length);
  }

  private void returnIndex(int index) {
    code.visitLdcInsn(index);
    code.visitInsn(IRETURN);
  }

  /** Writes code that jumps to {@code mismatch} unless the selector matches a label. */
  private void match(Object label, Label mismatch) {
    switch (label) {
      case Type type -> matchClass(type.getInternalName(), mismatch);
      case String name when overEnum -> matchConstantName(name, mismatch);
      case String text -> {
        code.visitVarInsn(ALOAD, SELECTOR);
        matchText(text, mismatch);
      }
      case ConstantDynamic enumDesc -> {
        // The constant is EnumDesc.of(ClassDesc.of(className), name). Argument 0 of each is "of".
        ConstantDynamic classDesc = (ConstantDynamic) enumDesc.getBootstrapMethodArgument(1);
        matchClass(((String) classDesc.getBootstrapMethodArgument(1)).replace('.', '/'), mismatch);
        matchConstantName((String) enumDesc.getBootstrapMethodArgument(2), mismatch);
      }
      default -> matchNumber((Integer) label, mismatch);
    }
  }

  private void matchClass(String name, Label mismatch) {
    code.visitVarInsn(ALOAD, SELECTOR);
    code.visitTypeInsn(INSTANCEOF, name);
    code.visitJumpInsn(IFEQ, mismatch);
  }

  private void matchConstantName(String name, Label mismatch) {
    code.visitVarInsn(ALOAD, SELECTOR);
    code.visitMethodInsn(INVOKEVIRTUAL, "java/lang/Enum", "name", "()Ljava/lang/String;", false);
    matchText(name, mismatch);
  }

  /** Compares the string on the stack with a text. */
  private void matchText(String text, Label mismatch) {
    code.visitLdcInsn(text);
    code.visitMethodInsn(
        INVOKEVIRTUAL, "java/lang/Object", "equals", "(Ljava/lang/Object;)Z", false);
    code.visitJumpInsn(IFEQ, mismatch);
  }

  /**
   * Compares the selector with a number. Java allows such a label only for a Character, a Byte, a
   * Short or an Integer, and the hash code of each is its value.
   */
  private void matchNumber(int number, Label mismatch) {
    code.visitVarInsn(ALOAD, SELECTOR);
    code.visitMethodInsn(INVOKEVIRTUAL, "java/lang/Object", "hashCode", "()I", false);
    code.visitLdcInsn(number);
    code.visitJumpInsn(IF_ICMPNE, mismatch);
  }
}
