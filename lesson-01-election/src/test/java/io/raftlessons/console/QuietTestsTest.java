package io.raftlessons.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.slf4j.LoggerFactory;

class QuietTestsTest {
  private static final Map<String, String> QUIET = Map.of(QuietTests.QUIET, "true");

  @TempDir Path directory;

  @Test
  void classThatPassesPrintsADotAndKeepsItsOutputInAFile() {
    assertThat(run(selectMethod(Noisy.class, "passes"), QUIET)).isEqualTo(".");
    assertThat(directory.resolve(Noisy.class.getName() + ".txt"))
        .content()
        .contains("provoked warning", "provoked error");
  }

  @Test
  void failedTestPrintsItsOwnLogAndItsStackTrace() {
    assertThat(run(selectClass(Noisy.class), QUIET))
        .containsSubsequence(
            "FAILED", "fails()", "the cause", "the detail", "AssertionError: wrong", "\tat ")
        .doesNotContain("provoked");
  }

  @Test
  void withoutTheParameterAllOutputIsPrinted() {
    assertThat(run(selectMethod(Noisy.class, "passes"), Map.of()))
        .contains("provoked warning", "provoked error");
  }

  @Test
  void everyProfileThatRunsACommandPrintsItsOutput() throws IOException {
    String[] profiles = Files.readString(Path.of("../pom.xml")).split("<profile>", -1);
    assertThat(profiles)
        .filteredOn(profile -> profile.contains("<groups>") || profile.contains("<test.classes>"))
        .filteredOn(profile -> !profile.contains("<id>slow</id>") && !profile.contains("<modules>"))
        .isNotEmpty()
        .allMatch(profile -> profile.contains("<test.quiet>false</test.quiet>"));
  }

  /** Runs tests with the listener, and returns what reaches the console. */
  private String run(DiscoverySelector tests, Map<String, String> parameters) {
    PrintStream out = System.out;
    PrintStream err = System.err;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    try (PrintStream console = new PrintStream(printed, true, UTF_8)) {
      System.setOut(console);
      System.setErr(console);
      LauncherFactory.create(
              LauncherConfig.builder()
                  .enableTestExecutionListenerAutoRegistration(false)
                  .enablePostDiscoveryFilterAutoRegistration(false)
                  .build())
          .execute(
              LauncherDiscoveryRequestBuilder.request()
                  .selectors(tests)
                  .configurationParameters(parameters)
                  .build(),
              new QuietTests(directory));
    } finally {
      System.setOut(out);
      System.setErr(err);
    }
    return printed.toString(UTF_8);
  }

  /** The tests that the listener observes. Surefire does not run nested classes. */
  static class Noisy {
    @Test
    void passes() {
      LoggerFactory.getLogger(Noisy.class).warn("provoked warning");
      System.err.println("provoked error");
    }

    @Test
    void fails() {
      LoggerFactory.getLogger(Noisy.class).warn("the cause");
      System.err.println("the detail");
      throw new AssertionError("wrong");
    }
  }
}
