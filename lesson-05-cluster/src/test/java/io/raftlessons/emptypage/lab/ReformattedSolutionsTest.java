package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.steps.ChapterStep;
import io.raftlessons.course.steps.SolutionStates;
import io.raftlessons.course.steps.SolutionText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Derives our steps from solutions that a student's editor has reformatted. */
@Tag("slow")
@Tag("release")
class ReformattedSolutionsTest {
  @TempDir Path directory;

  /** Returns the first step of each class, for which all later steps are undone. */
  static List<ChapterStep> firstSteps() {
    return List.of("2.1", "3.1", "4.1", "7.1", "8.1", "9.1", "10.1", "12.1", "13.1", "14.1")
        .stream()
        .map(label -> OurSteps.labelled(label, ""))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("firstSteps")
  void otherIndentationAndLineEndsChangeNothing(ChapterStep step) throws IOException {
    SolutionStates ours = OurSteps.states(step);
    for (String level : List.of("    ", "\t")) {
      SolutionStates other = reformatted(ours, text -> indented(text, level).replace("\n", "\r\n"));

      assertThat(other.after(step)).isEqualTo(ours.after(step));
    }
  }

  @ParameterizedTest
  @MethodSource("firstSteps")
  void otherLineBreaksChangeNoCode(ChapterStep step) throws IOException {
    SolutionStates ours = OurSteps.states(step);

    SolutionStates other = reformatted(ours, ReformattedSolutionsTest::withOtherLineBreaks);

    assertThat(code(other.after(step))).isEqualTo(code(ours.after(step)));
  }

  private static String indented(String text, String level) {
    return Pattern.compile("(?m)^ +")
        .matcher(text)
        .replaceAll(blanks -> blanks.group().replace("  ", level));
  }

  /** Puts braces on lines of their own, and wraps calls and comments. */
  private static String withOtherLineBreaks(String text) {
    return text.replaceAll("(?m)^( *)} (else.*)", "$1}\n$1$2")
        .replaceAll("(?m)^( *)(.*) \\{$", "$1$2\n$1{")
        .replaceAll("(?m)^( +)([^/\"\n]*\\w\\()(?=\\w)", "$1$2\n$1    ")
        .replaceAll("(?m)^( +)(\\w+)(\\.\\w+\\()", "$1$2\n$1    $3")
        .replaceAll("(?m)^( +)(.*// \\S+ \\S+) ", "$1$2\n$1// ")
        .replaceAll(
            "(?m)^( +)/\\*\\* (\\S+ \\S+ \\S+) (.*) \\*/", "$1/**\n$1 * $2\n$1 * $3\n$1 */");
  }

  private static String code(SolutionText solution) {
    return Variant.oneLine(String.join("", solution.files())).replace(" ", "");
  }

  private SolutionStates reformatted(SolutionStates ours, UnaryOperator<String> editor)
      throws IOException {
    return new SolutionStates(
        ours.repository(),
        saved(ours.start(), editor),
        saved(ours.finished(), editor),
        ours.steps());
  }

  private SolutionText saved(SolutionText solution, UnaryOperator<String> editor)
      throws IOException {
    List<Path> files = new ArrayList<>();
    for (String text : solution.files()) {
      files.add(Files.writeString(directory.resolve(files.size() + ".txt"), editor.apply(text)));
    }
    return SolutionText.read(files);
  }
}
