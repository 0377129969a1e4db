package io.raftlessons.site.interpreter;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.site.api.StudentApi;
import io.raftlessons.site.compiler.StudentCompiler;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** A program whose output in the interpreter must equal its output on the JVM. */
record TestProgram(String name, String source, Map<String, byte[]> classes) {
  static final StudentApi API = StudentApi.ofEmptyPage();

  private static final StudentCompiler COMPILER = new StudentCompiler(API.signatures());

  private static final List<String> WRITTEN_BY_HAND =
      List.of(
          "classes",
          "records",
          "patterns",
          "lambdas",
          "exceptions",
          "values",
          "library",
          "collections",
          "streams",
          "language",
          "hashing",
          "views",
          "sequences",
          "formats",
          "voters",
          "archives");

  /** The number of random programs. {@code -Dinterpreter.seeds=1000} tries more of them. */
  private static final int SEEDS = Integer.getInteger("interpreter.seeds", 25);

  private static final List<TestProgram> ALL = new ArrayList<>();

  /** Returns the programs that are written by hand, and the random ones. */
  static synchronized List<TestProgram> all() {
    if (ALL.isEmpty()) {
      WRITTEN_BY_HAND.forEach(name -> ALL.add(of(name, resource(name))));
      for (int seed = 1; seed <= SEEDS; seed++) {
        ALL.add(of("seed " + seed, new RandomProgram(seed).source()));
      }
    }
    return List.copyOf(ALL);
  }

  private static TestProgram of(String name, String source) {
    return new TestProgram(
        name, source, compile(Map.of("Main.java", resource("main"), "Program.java", source)));
  }

  /** Returns the class files as the compiler of the page writes them. */
  static Map<String, byte[]> compile(Map<String, String> files) {
    StudentCompiler.Result result = COMPILER.compile(files);
    if (!result.errors().isEmpty()) {
      throw new IllegalArgumentException(result.errors().toString());
    }
    return result.classes();
  }

  private static String resource(String name) {
    try (InputStream file = TestProgram.class.getResourceAsStream(name + ".program")) {
      return new String(Objects.requireNonNull(file, name).readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Fails at the first line in which an output differs from the JVM's output. */
  void assertSameAsOnJvm(String output) throws ReflectiveOperationException {
    List<String> actual = output.lines().toList();
    List<String> expected = outputOnJvm().lines().toList();
    assertThat(expected).isNotEmpty();
    for (int i = 0; i < Math.min(actual.size(), expected.size()); i++) {
      assertThat(actual.get(i))
          .as("%s, line %s of the output", name, i + 1)
          .isEqualTo(expected.get(i));
    }
    assertThat(actual).as(name).hasSameSizeAs(expected);
  }

  /** Returns the output of the program when the JVM itself runs it, with assertions enabled. */
  @SuppressWarnings("unchecked")
  String outputOnJvm() throws ReflectiveOperationException {
    ClassLoader loader =
        new ClassLoader(TestProgram.class.getClassLoader()) {
          @Override
          protected Class<?> findClass(String wanted) throws ClassNotFoundException {
            byte[] bytes = classes.get(wanted);
            return bytes == null
                ? super.findClass(wanted)
                : defineClass(wanted, bytes, 0, bytes.length);
          }
        };
    loader.setDefaultAssertionStatus(true);
    StringBuilder output = new StringBuilder();
    ((Consumer<StringBuilder>) loader.loadClass(Programs.MAIN).getConstructor().newInstance())
        .accept(output);
    return output.toString();
  }

  @Override
  public String toString() {
    return name;
  }
}
