package io.raftlessons.docs;

import io.raftlessons.course.exercise.ExerciseMethod;
import java.io.IOException;
import java.io.InputStream;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;

/**
 * Finds the fields, methods and constructors of this project that the solution of an exercise uses.
 * Leaves out what a student finds without help: the fields of messages, which the schema lists, and
 * the constants of {@code Role}.
 */
final class GivenMembers extends MethodVisitor {
  private final SortedSet<String> names = new TreeSet<>();

  private GivenMembers() {
    super(Opcodes.ASM9);
  }

  /** Returns the names of the members. A constructor has the simple name of its class. */
  static SortedSet<String> usedBy(ExerciseMethod method) throws IOException {
    GivenMembers members = new GivenMembers();
    ClassVisitor solution =
        new ClassVisitor(Opcodes.ASM9) {
          @Override
          public @Nullable MethodVisitor visitMethod(
              int access, String name, String descriptor, String signature, String[] exceptions) {
            boolean isLambda = name.startsWith("lambda$" + method.name() + "$");
            return isLambda || name.equals(method.name()) ? members : null;
          }
        };
    String file = "/" + method.part().solution().replace('.', '/') + ".class";
    try (InputStream code = GivenMembers.class.getResourceAsStream(file)) {
      new ClassReader(code).accept(solution, ClassReader.SKIP_DEBUG);
    }
    return members.names;
  }

  @Override
  public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
    add(owner, name);
  }

  @Override
  public void visitMethodInsn(
      int opcode, String owner, String name, String descriptor, boolean isInterface) {
    add(owner, name);
  }

  @Override
  public void visitInvokeDynamicInsn(
      String name, String descriptor, Handle bootstrap, Object... arguments) {
    for (Object argument : arguments) {
      if (argument instanceof Handle target && !target.getName().startsWith("lambda$")) {
        add(target.getOwner(), target.getName());
      }
    }
  }

  private void add(String owner, String name) {
    if (owner.startsWith("io/raftlessons/")
        && !owner.startsWith("io/raftlessons/wire/")
        && !owner.equals("io/raftlessons/core/Role")) {
      names.add(name.equals("<init>") ? owner.replaceFirst(".*[/$]", "") : name);
    }
  }
}
