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
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the folded answers under "Break it" in the chapters of "your own Raft". A comment in each
 * answer names the wrong variant that makes the experiment's change. The comment's {@code rule} is
 * the start of the rule that this variant breaks, and its {@code harm} must be in the story of the
 * harm. A comment has no {@code harm} if the variant's story already ends in the harm.
 */
@Tag("slow")
@Tag("variants")
@Tag("release")
class ExperimentsTest {
  private static final Pattern COMMENT =
      Pattern.compile("<!-- variant (\\w+) rule=\"([^\"]+)\"(?: harm=\"([^\"]+)\")? -->");

  private record Answer(String rule, Optional<String> harm) {
    static Answer of(MatchResult comment) {
      return new Answer(comment.group(2), Optional.ofNullable(comment.group(3)));
    }
  }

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
  void eachExperimentBreaksItsRuleAndDoesItsHarm(int step, String subject, String name)
      throws IOException {
    String chapter =
        String.format(Locale.ROOT, "../lesson-0%d-%s/chapters/%s.md", step, subject, name);
    String page = TextFile.readString(Path.of(chapter)).replaceAll("\\s+", " ");
    String section = page.substring(page.indexOf("## Break it"));
    Map<String, Answer> answers =
        COMMENT.matcher(section).results().collect(toMap(comment -> comment.group(1), Answer::of));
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
      Answer answer = answers.get(variant);
      assertThat(story.rule().sentence()).as("the rule of %s", variant).startsWith(answer.rule());
      assertThat(answer.harm().isEmpty())
          .as("whether the comment of %s omits the harm", variant)
          .isEqualTo(experiments.storyEndsInHarm(mark));
      if (experiments.storyEndsInHarm(mark)) {
        continue;
      }
      HarmStory harm = experiments.harm(mark).orElseThrow();
      assertThat(String.join("\n", harm.lines()))
          .as("the harm of %s", variant)
          .contains(answer.harm().orElseThrow());
    }
  }
}
