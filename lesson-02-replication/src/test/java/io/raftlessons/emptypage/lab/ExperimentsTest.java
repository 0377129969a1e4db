package io.raftlessons.emptypage.lab;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.TextFile;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Story;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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
  @CsvSource({
    "lesson-01-election/chapters/1.9, FIGURE_2",
    "lesson-02-replication/chapters/2.9, FIGURE_2",
    "lesson-03-membership/chapters/3.9, MEMBERS",
    "lesson-04-snapshots/chapters/4.9, SNAPSHOTS",
    "lesson-05-cluster/chapters/5.9, STORE"
  })
  void eachExperimentGivesTheStoryThatItsAnswerQuotes(String chapter, RaftLesson lesson)
      throws IOException {
    String page =
        TextFile.readString(Path.of("..", chapter + "-your-own-raft.md")).replaceAll("\\s+", " ");
    String section = page.substring(page.indexOf("## Break it"));
    Map<String, String> answers =
        ANSWER
            .matcher(section)
            .results()
            .collect(toMap(answer -> answer.group(1), answer -> answer.group(2)));
    List<Variant> variants =
        (lesson == RaftLesson.FIGURE_2 ? Variant.all() : Variant.of(lesson))
            .stream().filter(variant -> answers.containsKey(variant.name())).toList();
    assertThat(variants).as("the variants of %s", answers.keySet()).hasSize(3);

    Map<String, byte[]> classes =
        chapter.endsWith("1.9") ? compileElections(variants) : Variant.compile(variants);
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

  /** Makes the changes of the variants in our solution of chapter 1.9, which has no log. */
  private static Map<String, byte[]> compileElections(List<Variant> variants) throws IOException {
    Map<String, String> sources = new TreeMap<>();
    for (Variant variant : variants) {
      String source = ElectionStep.oursAsMyRaft().replace("java.util.List;", "java.util.*;");
      for (Variant.Edit edit : variant.edits()) {
        assertThat(source).containsOnlyOnce(edit.find());
        source = source.replace(edit.find(), edit.replace());
      }
      sources.put(
          variant.lesson().packagePath() + "/" + variant.name() + ".java",
          source.replace("MyRaft", variant.name()));
    }
    try (MutantCompiler compiler = new MutantCompiler()) {
      return compiler.compile(sources, IllegalStateException::new);
    }
  }

  private static List<String> found(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).toList();
  }
}
