package io.raftlessons.course.grading;

import java.util.Arrays;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/** Finds the first line in which the instructions of a class use a type or a member. */
final class LineOfUse extends ClassVisitor {
  private final Pattern wanted;
  private String file = "";

  /** The number of the line that was found; 0 if no instruction has the name. */
  private int line;

  private LineOfUse(String name) {
    super(Opcodes.ASM9);
    wanted = Pattern.compile(Pattern.quote(name) + "\\b");
  }

  /**
   * Searches a class.
   *
   * @param name a name such as "java.lang.System.exit", or "new " and the name of a class
   */
  static LineOfUse in(byte[] classFile, String name) {
    LineOfUse search = new LineOfUse(name);
    new ClassReader(classFile).accept(search, 0);
    return search;
  }

  /** Returns the name of the class's source file, such as "MyElection.java". */
  String file() {
    return file;
  }

  int line() {
    return line;
  }

  @Override
  public void visitSource(String source, @Nullable String debug) {
    file = source;
  }

  @Override
  public MethodVisitor visitMethod(
      int access, String name, String descriptor, @Nullable String signature, String[] thrown) {
    return new Instructions();
  }

  private final class Instructions extends MethodVisitor {
    private int currentLine;

    Instructions() {
      super(Opcodes.ASM9);
    }

    @Override
    public void visitLineNumber(int number, Label start) {
      currentLine = number;
    }

    @Override
    public void visitTypeInsn(int opcode, String type) {
      check(opcode == Opcodes.NEW ? "new " + type : type);
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
      check(owner + "." + name + " " + descriptor);
    }

    @Override
    public void visitMethodInsn(
        int opcode, String owner, String name, String descriptor, boolean ofInterface) {
      check(owner + "." + name + descriptor);
    }

    @Override
    public void visitInvokeDynamicInsn(
        String name, String descriptor, Handle bootstrap, Object... arguments) {
      check(descriptor + Arrays.toString(arguments));
    }

    private void check(String instruction) {
      if (line == 0 && wanted.matcher(instruction.replace('/', '.')).find()) {
        line = currentLine;
      }
    }
  }
}
