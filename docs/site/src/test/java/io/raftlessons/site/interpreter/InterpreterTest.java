package io.raftlessons.site.interpreter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.entry;

import io.raftlessons.site.bridge.Bridge;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.commons.ClassRemapper;
import org.objectweb.asm.commons.Remapper;

/** Runs the interpreter on the JVM. {@link InterpreterBrowserTest} runs it in a browser. */
class InterpreterTest {
  @BeforeAll
  static void installLibrary() {
    Bridge.install(TestProgram.API);
  }

  @ParameterizedTest
  @MethodSource("io.raftlessons.site.interpreter.TestProgram#all")
  void programPrintsTheSameAsOnTheJvm(TestProgram program) throws ReflectiveOperationException {
    program.assertSameAsOnJvm(Programs.run(program.classes()));
  }

  @Test
  void exceptionFromTheLibraryHasTheStudentsFrames() throws NoSuchMethodException {
    Runnable task =
        (Runnable)
            load("""
                class Task implements Runnable {
                  public void run() {
                    java.util.List.of(1).forEach(n ->
                        parse());
                  }
                  int parse() { return Integer.parseInt("x"); }
                }
                """)
                .create("a.Task", "()V");

    Throwable failure = catchThrowable(task::run);

    assertThat(failure).isInstanceOf(NumberFormatException.class);
    assertThat(Arrays.stream(failure.getStackTrace()).map(Object::toString))
        .containsExactly(
            "a.Task.parse(Task.java:6)", "a.Task.lambda$0(Task.java:4)", "a.Task.run(Task.java:3)");
  }

  @Test
  void taskWithItsOwnStackDoesNotSeeTheOuterFrames() throws NoSuchMethodException {
    Interpreter interpreter =
        load(
            """
            class Task implements Runnable {
              Runnable inner;
              Task(Runnable inner) { this.inner = inner; }
              public void run() { inner.run(); }
            }
            """);
    String constructor = "(Ljava/lang/Runnable;)V";
    List<Integer> depths = new ArrayList<>();
    Runnable measure = () -> depths.add(interpreter.stack().length);
    Runnable inner = (Runnable) interpreter.create("a.Task", constructor, measure);
    Runnable nest =
        () -> {
          interpreter.runWithOwnStack(inner);
          inner.run();
        };

    ((Runnable) interpreter.create("a.Task", constructor, nest)).run();

    assertThat(depths).containsExactly(1, 2);
  }

  @Test
  void exceptionHasTheFramesOfItsCreationAndNotOfItsThrow() throws NoSuchMethodException {
    Runnable task =
        (Runnable)
            load("""
                class Task implements Runnable {
                  static class Stale extends RuntimeException {}
                  public void run() { throw stale(); }
                  Stale stale() { return new Stale(); }
                }
                """)
                .create("a.Task", "()V");

    assertThat(Arrays.stream(catchThrowable(task::run).getStackTrace()).map(Object::toString))
        .containsExactly("a.Task.stale(Task.java:4)", "a.Task.run(Task.java:3)");
  }

  @Test
  void exceptionFromTheLoopCallbackEndsAnEndlessLoopAndLeavesNoFrames()
      throws NoSuchMethodException {
    List<Integer> turns = new ArrayList<>();
    Interpreter interpreter =
        new Interpreter(
            compile(
                "class Task implements Runnable { public void run() {\n for (int i = 0; i >= 0; i |= 1) { hashCode(); }\n } }"),
            () -> {
              turns.add(1);
              if (turns.size() == 100) {
                throw new IllegalStateException("endless");
              }
            });
    Runnable task = (Runnable) interpreter.create("a.Task", "()V");

    Throwable failure = catchThrowable(task::run);

    assertThat(failure).hasMessage("endless");
    assertThat(failure.getStackTrace()[0]).hasToString("a.Task.run(Task.java:2)");
    assertThat(interpreter.stack()).isEmpty();
    assertThat(interpreter.entries()).isEqualTo(2);
  }

  @Test
  void eachInterpreterHasItsOwnStaticFields() throws NoSuchMethodException {
    String source =
        """
        class Task {
          static boolean created;
          static class Inner { static long count = 5; }
          Task() { assert !created; created = true; }
        }
        """;
    Interpreter used = load(source);
    used.create("a.Task", "()V");

    assertThat(used.staticFields())
        .containsExactly(entry("Task$Inner.count", 5L), entry("Task.created", true));
    assertThat(load(source).staticFields()).containsEntry("Task.created", false);
  }

  @Test
  void createPassesItsArgumentsAndRefusesAMissingConstructor() throws NoSuchMethodException {
    Interpreter interpreter =
        load(
            """
            record Task(long a, boolean b, String c, char d) implements java.util.function.Supplier<String> {
              public String get() { return toString(); }
            }
            """);

    Object task = interpreter.create("a.Task", "(JZLjava/lang/String;C)V", 1L, true, "c", 'd');

    assertThat(((Supplier<?>) task).get()).isEqualTo("Task[a=1, b=true, c=c, d=d]");
    assertThat(task).isNotInstanceOf(Runnable.class);
    assertThatThrownBy(() -> interpreter.create("a.Task", "()V"))
        .isInstanceOf(NoSuchMethodException.class);
  }

  @Test
  void exceptionClassThatImplementsRunnableIsReportedAtItsLine() {
    Interpreter interpreter =
        load(
            """
            class Task {
              static class Both extends RuntimeException implements Runnable {
                public void run() {}
              }
            }
            """);

    assertThat(interpreter.problems())
        .containsExactly(
            new Problem(
                "a/Task.java",
                2,
                "The browser cannot run a class that extends RuntimeException and implements"
                    + " Runnable. ./lab can run it in a clone of the course."));
  }

  @Test
  void overrideThatTheLibraryWouldIgnoreIsReported() {
    Interpreter interpreter =
        load(
            "class Task extends Exception { public Throwable fillInStackTrace() { return this; } }");

    assertThat(interpreter.problems())
        .singleElement()
        .asString()
        .contains("a class that overrides Exception.fillInStackTrace");
  }

  @Test
  void missingMethodIsReportedEvenInAMethodReferenceThatNeverRuns() {
    Map<String, byte[]> classes =
        new HashMap<>(
            compile(
                """
                class Task {
                  double direct() { return Math.sqrt(2); }
                  java.util.function.ToDoubleFunction<Double> reference() { return Math::sqrt; }
                }
                """));
    // The compiler refuses a method that the browser lacks, so the test renames one afterwards.
    classes.replaceAll((name, bytes) -> withMathAsStrictMath(bytes));

    assertThat(new Interpreter(classes, () -> {}).problems())
        .allMatch(problem -> problem.message().contains("cannot run StrictMath.sqrt"))
        .extracting(Problem::line)
        .containsExactly(2, 3);
  }

  private static byte[] withMathAsStrictMath(byte[] classFile) {
    ClassWriter writer = new ClassWriter(0);
    Remapper names =
        new Remapper(Opcodes.ASM9) {
          @Override
          public String map(String name) {
            return name.equals("java/lang/Math") ? "java/lang/StrictMath" : name;
          }
        };
    new ClassReader(classFile).accept(new ClassRemapper(writer, names), 0);
    return writer.toByteArray();
  }

  private static Interpreter load(String source) {
    return new Interpreter(compile(source), () -> {});
  }

  private static Map<String, byte[]> compile(String source) {
    return TestProgram.compile(Map.of("a/Task.java", "package a; " + source));
  }
}
