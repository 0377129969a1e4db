package io.raftlessons.site.stories;

import io.raftlessons.course.Json;
import io.raftlessons.emptypage.check.HarmStory;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.StoryPlay;
import io.raftlessons.emptypage.why.Experiments;
import io.raftlessons.emptypage.why.Mark;
import io.raftlessons.emptypage.why.Walkthrough;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/**
 * The results of running the variant of each mark. They stay on the disk, so that a build of only
 * the pages need not search again.
 *
 * @param directory the directory of the compiled programs
 */
public record StoryFiles(Path directory) {
  /** The name of the stories among the programs of the site. */
  public static final String NAME = "stories";

  /** Number of rules among which a reader guesses. */
  private static final int CHOICES = 3;

  /** A recorded story, and the first rule that it breaks. */
  private record Told(Rule rule, Map<String, Object> data) {}

  /** Returns the name of a mark's result. Marks that have the same variant share it. */
  public static String name(Mark mark) {
    return mark.step() + "-" + mark.variant().orElseThrow().name();
  }

  /** Returns the script with the story of a rule, which {@code story-player.js} loads. */
  public Path script(Mark rule) {
    return directory.resolve(NAME).resolve(name(rule) + ".js");
  }

  /** Returns the file with two lines: the cost with a line that saves time, and without it. */
  public Path figures(Mark speed) {
    return directory.resolve(NAME).resolve(name(speed) + ".txt");
  }

  /** Finds the story of each rule, and measures each line that saves time. Uses one thread. */
  public void write() throws IOException {
    Map<String, Mark> marks = new LinkedHashMap<>();
    Walkthrough.read().ownMarks().stream()
        .filter(mark -> mark.kind() != Mark.Kind.REASON)
        .forEach(mark -> marks.putIfAbsent(name(mark) + " " + mark.kind(), mark));
    Experiments experiments = Experiments.compile(marks.values());
    Files.createDirectories(directory.resolve(NAME));
    Map<Mark, Told> stories = new LinkedHashMap<>();
    for (Mark mark : marks.values()) {
      if (mark.kind() == Mark.Kind.RULE) {
        stories.put(mark, tell(experiments, mark));
      } else {
        Experiments.Figures figures = experiments.figures(mark);
        Files.write(figures(mark), List.of(figures.with(), figures.without()));
      }
    }
    for (Map.Entry<Mark, Told> entry : stories.entrySet()) {
      Mark mark = entry.getKey();
      Map<String, Object> data = entry.getValue().data();
      data.put("rule", entry.getValue().rule().sentence());
      data.put("choices", choices(mark, entry.getValue().rule(), stories));
      Files.writeString(
          script(mark),
          "receiveStory('%s', %s);\n"
              .formatted(name(mark), Experiments.withoutLineNumbers(Json.text(data))));
    }
  }

  private static Told tell(Experiments experiments, Mark mark) throws IOException {
    if (!experiments.goal(mark).hasRaft()) {
      Story story = experiments.story(mark);
      return new Told(story.rule(), RecordedStory.withoutDiagram(story));
    }
    StoryPlay play = new StoryPlay(experiments.implementation(mark), experiments.goal(mark));
    Optional<HarmStory> harm = experiments.harm(mark);
    if (harm.isPresent()) {
      return new Told(harm.get().mistakeRule(), RecordedStory.withHarm(play, harm.get()));
    }
    Story story = experiments.story(mark);
    return new Told(
        story.rule(), RecordedStory.withoutHarm(play, story, experiments.withoutHarm(mark)));
  }

  /** Returns the broken rule among some that other stories of the same step and chapter break. */
  private static List<String> choices(Mark mark, Rule broken, Map<Mark, Told> stories) {
    List<Rule> others = new ArrayList<>();
    stories.forEach(
        (other, story) -> {
          if (other.step() == mark.step()
              && chapter(other) == chapter(mark)
              && story.rule() != broken) {
            others.add(story.rule());
          }
        });
    Collections.shuffle(others, new Random(name(mark).hashCode()));
    return Stream.concat(Stream.of(broken), others.stream())
        .distinct()
        .limit(CHOICES)
        .map(Rule::sentence)
        .sorted()
        .toList();
  }

  private static RaftLesson chapter(Mark rule) {
    return rule.variant().orElseThrow().lesson();
  }
}
