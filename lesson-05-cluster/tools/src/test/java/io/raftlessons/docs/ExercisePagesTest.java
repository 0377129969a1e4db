package io.raftlessons.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.exercise.Assignment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks the form of the pages of the exercises. Each lesson's {@code PlaySuite} executes their
 * plays, and {@link DocsTest} the tests whose output they show.
 */
@Tag("slow")
class ExercisePagesTest {
  static Set<Path> pages() throws IOException {
    Set<Path> pages = new TreeSet<>();
    for (Lesson lesson : Lesson.all()) {
      Assignment.of(lesson).forEach(each -> pages.add(lesson.directory().resolve(each.place())));
    }
    return pages;
  }

  @ParameterizedTest
  @MethodSource("pages")
  void pageOpensWithALinkToAChapterAndHasAPictureATaskAndQuestions(Path page) throws IOException {
    String text = Files.readString(page);
    assertThat(text.substring(0, text.indexOf("\n## "))).contains("/chapters/");
    assertThat(text)
        .containsPattern("]\\(\\.\\./figures/(exercises|book)/")
        .contains("## Your turn", "## What production does")
        .containsSubsequence("## Questions", "<details>", "<details>");
  }

  @Test
  void headingOfEachExerciseHasTheTitleThatLabPrints() throws IOException {
    for (Lesson lesson : Lesson.all()) {
      for (Assignment exercise : Assignment.of(lesson)) {
        assertThat(Files.readAllLines(lesson.directory().resolve(exercise.place())))
            .filteredOn(line -> line.startsWith("#"))
            .contains("### Exercise " + exercise.id() + ": " + exercise.title());
      }
    }
  }

  @ParameterizedTest
  @MethodSource("pages")
  void everyRunFollowsTheCommandThatReproducesIt(Path page) throws IOException {
    List<String> lines = Files.readAllLines(page);
    // The block of a known bug contains its own command.
    List<String> runs = lines.stream().filter(line -> line.matches("<!-- run (?!bug ).*")).toList();
    assertThat(runs).isNotEmpty();
    for (String run : runs) {
      assertThat(lines.subList(0, lines.indexOf(run)))
          .as("the lines before %s", run)
          .containsAnyElementsOf(commandsOf(Directive.parse(run)));
    }
  }

  private static List<String> commandsOf(Directive run) {
    String name = run.word(1, "the script or the test").replaceFirst(".*[./]", "");
    return switch (run.word(0, "what to run")) {
      case "script" -> List.of("./lab play " + name);
      case "test" ->
          List.of("./lab reference " + name, "./lab reference " + name.replaceFirst("#.*", ""));
      default -> throw new AssertionError("No command reproduces " + run + ". Write a script.");
    };
  }
}
