package io.raftlessons.emptypage.lab;

import io.raftlessons.emptypage.check.EndlessLoop;
import io.raftlessons.emptypage.check.LoopTurns;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Ends endless loops in the student's code by counting their turns. Unlike a time limit, a count
 * gives the same verdict on every machine. Only one thread at a time may run the student's code.
 */
public final class LoopLimit {
  /** The error that {@link #turn} has thrown in the current call; null below the limit. */
  private static @Nullable EndlessLoop endlessLoop;

  private LoopLimit() {}

  /** Counts a turn of a loop. The code that {@link #addTo} returns calls this method. */
  public static void turn() {
    BlockingLimit.endIfAbandoned();
    if (!LoopTurns.tryTurn()) {
      throw endlessLoop();
    }
  }

  /**
   * Counts the start of a method. This count ends a loop of the JDK that calls the student's code,
   * such as that of an endless stream. The code that {@link #addTo} returns calls this method.
   */
  public static void enter() {
    if (!LoopTurns.tryMethod()) {
      throw endlessLoop();
    }
  }

  private static EndlessLoop endlessLoop() {
    endlessLoop = endlessLoop == null ? new EndlessLoop() : endlessLoop;
    return endlessLoop;
  }

  /** Runs one call to the student's code, with a new count. */
  public static void run(Runnable call) {
    BlockingLimit.endIfAbandoned();
    LoopTurns.restart();
    endlessLoop = null;
    call.run();
    if (endlessLoop != null) {
      throw endlessLoop; // the student's code has caught the error
    }
  }

  /**
   * Returns a class file whose methods call {@link #enter}, and {@link #turn} before each backward
   * jump.
   */
  static byte[] addTo(byte[] classFile) {
    ClassWriter writer = new ClassWriter(0);
    ClassVisitor visitor =
        new ClassVisitor(Opcodes.ASM9, writer) {
          @Override
          public MethodVisitor visitMethod(
              int access,
              String name,
              String descriptor,
              @Nullable String signature,
              String[] thrown) {
            return new CountingMethod(
                super.visitMethod(access, name, descriptor, signature, thrown));
          }
        };
    new ClassReader(classFile).accept(visitor, 0);
    return writer.toByteArray();
  }

  private static final class CountingMethod extends MethodVisitor {
    private final Set<Label> passed = new HashSet<>();
    private final Label start = new Label();
    private boolean hasLine;

    CountingMethod(MethodVisitor next) {
      super(Opcodes.ASM9, next);
    }

    @Override
    public void visitCode() {
      super.visitCode();
      super.visitLabel(start);
      count("enter");
    }

    /** Gives the added call the first line of its method, because a report names that line. */
    @Override
    public void visitLineNumber(int line, Label label) {
      if (!hasLine) {
        super.visitLineNumber(line, start);
        hasLine = true;
      }
      super.visitLineNumber(line, label);
    }

    @Override
    public void visitLabel(Label label) {
      passed.add(label);
      super.visitLabel(label);
    }

    @Override
    public void visitJumpInsn(int opcode, Label target) {
      if (passed.contains(target)) {
        count("turn");
      }
      super.visitJumpInsn(opcode, target);
    }

    private void count(String method) {
      super.visitMethodInsn(
          Opcodes.INVOKESTATIC, Type.getInternalName(LoopLimit.class), method, "()V", false);
    }
  }
}
