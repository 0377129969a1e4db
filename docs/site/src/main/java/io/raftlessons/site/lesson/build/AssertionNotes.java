package io.raftlessons.site.lesson.build;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.testrun.CheckedExpression;
import io.raftlessons.site.lesson.FailedAssertions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.TryCatchBlockNode;

/** Changes the tests of a lesson so that a failed assertion calls {@link FailedAssertions#note}. */
final class AssertionNotes {
  private static final String FAILURE = Type.getInternalName(AssertionError.class);

  private final Lesson lesson;
  private final ClassNode type = new ClassNode();

  /** The expressions by their lines, for the lines that were looked up. */
  private final Map<Integer, Optional<String>> expressions = new HashMap<>();

  private AssertionNotes(Lesson lesson, Path file) throws IOException {
    this.lesson = lesson;
    new ClassReader(Files.readAllBytes(file)).accept(type, ClassReader.SKIP_FRAMES);
  }

  /** Writes the changed classes below a directory. */
  static void write(Lesson lesson, Path directory) throws IOException {
    Path classes = lesson.directory().resolve("target/test-classes");
    List<Path> files;
    try (Stream<Path> all = Files.walk(classes)) {
      files = all.filter(file -> file.toString().endsWith(".class")).toList();
    }
    for (Path file : files) {
      AssertionNotes notes = new AssertionNotes(lesson, file);
      notes.type.methods.forEach(notes::addTo);
      if (notes.expressions.values().stream().anyMatch(Optional::isPresent)) {
        ClassWriter changed = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        notes.type.accept(changed);
        Path copy = directory.resolve(notes.type.name + ".class");
        Files.createDirectories(copy.resolveSibling(""));
        Files.write(copy, changed.toByteArray());
      }
    }
  }

  private void addTo(MethodNode method) {
    int line = 0;
    for (AbstractInsnNode instruction : method.instructions.toArray()) {
      if (instruction instanceof LineNumberNode number) {
        line = number.line;
      } else if (instruction instanceof MethodInsnNode call
          && call.getOpcode() == Opcodes.INVOKEVIRTUAL
          && call.owner.startsWith("org/assertj/")) {
        expressions
            .computeIfAbsent(line, this::expressionAt)
            .ifPresent(expression -> surround(method, call, expression));
      }
    }
  }

  private Optional<String> expressionAt(int line) {
    return CheckedExpression.of(
        lesson, new StackTraceElement(type.name.replace('/', '.'), "", type.sourceFile, line));
  }

  /** Adds a handler right behind the call, so that the test's own handlers cover it too. */
  private static void surround(MethodNode method, MethodInsnNode call, String expression) {
    LabelNode start = new LabelNode();
    LabelNode end = new LabelNode();
    LabelNode handler = new LabelNode();
    LabelNode passed = new LabelNode();
    InsnList after = new InsnList();
    after.add(end);
    after.add(new JumpInsnNode(Opcodes.GOTO, passed));
    after.add(handler);
    after.add(new LdcInsnNode(expression));
    after.add(
        new MethodInsnNode(
            Opcodes.INVOKESTATIC,
            Type.getInternalName(FailedAssertions.class),
            "note",
            "(L%s;Ljava/lang/String;)L%s;".formatted(FAILURE, FAILURE)));
    after.add(new InsnNode(Opcodes.ATHROW));
    after.add(passed);
    method.instructions.insertBefore(call, start);
    method.instructions.insert(call, after);
    method.tryCatchBlocks.add(0, new TryCatchBlockNode(start, end, handler, FAILURE));
  }
}
