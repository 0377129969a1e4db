package io.raftlessons.emptypage.lab;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.TextFile;
import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Story;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the folded answers under "Break it" in the chapters of "your own Raft". A comment in each
 * answer names the wrong variant that makes the experiment's change. The answer must quote the rule
 * that this variant breaks, and everything else that it quotes must be in the variant's story.
 */
@Tag("slow")
class ExperimentsTest {
  private static final Pattern ANSWER = Pattern.compile("<!-- variant (\\w+) -->(.*?)</details>");
  private static final Pattern RULE = Pattern.compile("The broken rule is \"([^\"]+)\"");
  private static final Pattern QUOTE = Pattern.compile("\"([^\"]+)\"");

  @ParameterizedTest
  @CsvSource({"1, election", "2, replication", "3, membership", "4, snapshots", "5, cluster"})
  void eachExperimentGivesTheStoryThatItsAnswerQuotes(int step, String subject) throws IOException {
    RaftLesson lesson = Variant.lessonOf(step);
    String chapter =
        "../lesson-0%1$d-%2$s/chapters/%1$d.9-your-own-raft.md".formatted(step, subject);
    String page = TextFile.readString(Path.of(chapter)).replaceAll("\\s+", " ");
    String section = page.substring(page.indexOf("## Break it"));
    Map<String, String> answers =
        ANSWER
            .matcher(section)
            .results()
            .collect(toMap(answer -> answer.group(1), answer -> answer.group(2)));
    List<Variant> variants =
        (lesson == RaftLesson.FIGURE_2 ? Variant.all() : Variant.of(lesson))
            .stream()
                .filter(variant -> answers.containsKey(variant.name()))
                .map(variant -> variant.inStep(step))
                .toList();
    assertThat(variants).as("the variants of %s", answers.keySet()).hasSize(3);

    Map<String, byte[]> classes = Variant.compile(variants);
    for (Variant variant : variants) {
      Goal goal = lesson.goals("" + variant.failedStage()).get(0);
      Story story = Checker.check(variant.load(classes), goal).story().orElseThrow();
      String answer = answers.get(variant.name());
      assertThat(found(RULE, answer))
          .as("the rule of %s", variant)
          .singleElement()
          .satisfies(rule -> assertThat(story.rule().sentence()).startsWith(rule));
      assertThat(String.join("\n", story.lines()))
          .as("the story of %s", variant)
          .contains(found(QUOTE, answer));
    }
  }

  private static List<String> found(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).toList();
  }
}
