package io.raftlessons.emptypage.lab;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.TextFile;
import io.raftlessons.emptypage.check.HarmStory;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.why.Experiments;
import io.raftlessons.emptypage.why.Mark;
import io.raftlessons.emptypage.why.Walkthrough;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the folded answers under "Break it" in the chapters of "your own Raft". A comment in each
 * answer names the wrong variant that makes the experiment's change. The answer must quote the rule
 * that this variant breaks, and everything else that it quotes must be in the variant's story. The
 * quotes after "So what?" must be in the story of the harm. An answer has no such part if its story
 * already ends in the harm.
 */
@Tag("slow")
@Tag("release")
class ExperimentsTest {
  private static final Pattern ANSWER = Pattern.compile("<!-- variant (\\w+) -->(.*?)</details>");
  private static final Pattern RULE = Pattern.compile("The broken rule is \"([^\"]+)\"");
  private static final Pattern QUOTE = Pattern.compile("\"([^\"]+)\"");

  @ParameterizedTest
  @CsvSource({
    "1, election, 02-election",
    "2, replication, 05-commit",
    "2, replication, 06-crashes",
    "3, membership, 08-membership",
    "4, snapshots, 09-snapshots",
    "5, cluster, 13-ingress",
    "5, cluster, 14-archive",
    "5, cluster, 12-store"
  })
  void eachExperimentGivesTheStoryThatItsAnswerQuotes(int step, String subject, String name)
      throws IOException {
    String chapter =
        String.format(Locale.ROOT, "../lesson-0%d-%s/chapters/%s.md", step, subject, name);
    String page = TextFile.readString(Path.of(chapter)).replaceAll("\\s+", " ");
    String section = page.substring(page.indexOf("## Break it"));
    Map<String, String> answers =
        ANSWER
            .matcher(section)
            .results()
            .collect(toMap(answer -> answer.group(1), answer -> answer.group(2)));
    List<Mark> marks =
        Walkthrough.read().step(step).marks().stream()
            .filter(mark -> answers.containsKey(mark.id()))
            .toList();
    assertThat(marks)
        .as("the marks of %s", answers.keySet())
        .isNotEmpty()
        .hasSize(section.split("\\*Experiment \\d", -1).length - 1);

    Experiments experiments = Experiments.compile(marks);
    for (Mark mark : marks) {
      String variant = mark.id();
      Story story = experiments.story(mark);
      String[] parts = answers.get(variant).split("So what\\?", -1);
      assertThat(parts)
          .as("the mistake and the harm of %s", variant)
          .hasSize(experiments.storyEndsInHarm(mark) ? 1 : 2);
      String answer = parts[0];
      assertThat(found(RULE, answer))
          .as("the rule of %s", variant)
          .singleElement()
          .satisfies(rule -> assertThat(story.rule().sentence()).startsWith(rule));
      assertThat(String.join("\n", story.lines()))
          .as("the story of %s", variant)
          .contains(found(QUOTE, answer));
      if (experiments.storyEndsInHarm(mark)) {
        continue;
      }
      HarmStory harm = experiments.harm(mark).orElseThrow();
      assertThat(String.join("\n", harm.lines()))
          .as("the harm of %s", variant)
          .contains(found(QUOTE, parts[1]));
    }
  }

  private static List<String> found(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).toList();
  }
}
