package io.raftlessons.site.agreement;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.browser.Chromium;
import io.raftlessons.course.Json;
import io.raftlessons.course.Lesson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the simulation in Chromium with the golden file that a JVM has written. Equal verdicts
 * would hide a mistake in a substitute, because a simulated server survives most errors.
 */
class SameRunsTest {
  static Stream<String> lessons() {
    return AgreementTest.programs().filter(name -> name.startsWith("lesson-"));
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("lessons")
  void seedsGiveTheSameRunsAsOnAJvm(String program) throws IOException {
    Lesson lesson = Lesson.all().get(Integer.parseInt(program.substring("lesson-".length())) - 1);
    String scenario = lesson.name().substring(lesson.name().lastIndexOf('-') + 1);
    Path golden = lesson.directory().resolve("src/test/resources/golden/" + scenario + ".txt");
    try (Chromium chromium = Chromium.start();
        BrowserGrader browser = new BrowserGrader(chromium, program, false)) {
      assertThat(browser.call(program, "hashes")).isEqualTo(Json.text(Files.readAllLines(golden)));
    }
  }
}
