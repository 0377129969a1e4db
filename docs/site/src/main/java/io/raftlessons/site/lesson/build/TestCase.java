package io.raftlessons.site.lesson.build;

import io.raftlessons.course.grading.GradedTest;
import io.raftlessons.course.testrun.Outcome;
import io.raftlessons.course.testrun.TestRun;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;

/**
 * One call of a graded test method, as JUnit would make it.
 *
 * @param type the class that JUnit creates, which may be nested or inherit the method
 * @param name JUnit's display name
 */
record TestCase(
    GradedTest test, Class<?> type, Method method, List<Object> arguments, String name) {
  /** The cases that {@link Recorder} has seen. */
  private static final List<TestCase> RECORDED = new ArrayList<>();

  /**
   * Returns the cases of the tests in their order. JUnit prepares each case, but none runs.
   *
   * @param scratch a directory for the file that registers the recorder
   */
  static synchronized List<TestCase> of(List<GradedTest> tests, Path scratch) throws IOException {
    Path services = Files.createDirectories(scratch.resolve("META-INF/services"));
    Files.writeString(services.resolve(Extension.class.getName()), Recorder.class.getName());
    RECORDED.clear();
    try (URLClassLoader loader =
        new URLClassLoader(new URL[] {scratch.toUri().toURL()}, TestCase.class.getClassLoader())) {
      for (GradedTest test : tests) {
        int before = RECORDED.size();
        Outcome outcome = TestRun.of(test.id(), loader);
        if (outcome.colour() != Outcome.Colour.GREEN || RECORDED.size() == before) {
          throw new IllegalStateException(
              "the site cannot list the cases of " + test.id() + ": " + outcome.why());
        }
      }
    }
    return List.copyOf(RECORDED);
  }

  /** Notes each call of a test method instead of making it. */
  public static final class Recorder implements InvocationInterceptor {
    @Override
    public void interceptTestMethod(
        Invocation<Void> call, ReflectiveInvocationContext<Method> of, ExtensionContext context) {
      Class<?> type = context.getRequiredTestClass();
      Method method = of.getExecutable();
      RECORDED.add(
          new TestCase(
              GradedTest.of(type, method).orElseThrow(),
              type,
              method,
              List.copyOf(of.getArguments()),
              context.getDisplayName()));
      call.skip();
    }

    @Override
    public void interceptTestTemplateMethod(
        Invocation<Void> call, ReflectiveInvocationContext<Method> of, ExtensionContext context) {
      interceptTestMethod(call, of, context);
    }

    @Override
    public void interceptBeforeAllMethod(
        Invocation<Void> call, ReflectiveInvocationContext<Method> of, ExtensionContext context) {
      throw unsupported(of);
    }

    @Override
    public void interceptBeforeEachMethod(
        Invocation<Void> call, ReflectiveInvocationContext<Method> of, ExtensionContext context) {
      throw unsupported(of);
    }

    @Override
    public void interceptAfterEachMethod(
        Invocation<Void> call, ReflectiveInvocationContext<Method> of, ExtensionContext context) {
      throw unsupported(of);
    }

    private static RuntimeException unsupported(ReflectiveInvocationContext<Method> of) {
      return new UnsupportedOperationException(
          "the browser does not call " + of.getExecutable() + ". Call it in the test");
    }
  }
}
