package io.raftlessons.course.play;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Bug;
import io.raftlessons.course.Json;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.compiler.MutantLoader;
import io.raftlessons.course.exercise.Assignment;
import io.raftlessons.course.play.Playback.Stop;
import io.raftlessons.course.trace.Excerpt;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what a lesson contributes to {@code ./lab play}. */
public abstract class PlaySuite {
  /**
   * A user who clicks on the marked button must finish each step of a scene within these clicks.
   */
  private static final int MAX_CLICKS = 12;

  private static final Pattern PRINTED_PLAY = Pattern.compile("\\./lab play ([a-z][\\w-]*)");

  protected abstract LessonPlay play();

  @Test
  void markedButtonsLeadThroughEveryScene() {
    for (int i = 0; i < play().scenes().size(); i++) {
      Scene scene = play().scenes().get(i);
      List<String> lines = new ArrayList<>(PlayStart.ofScene(play(), i).lines());
      Playback played = Playback.of(play(), scene, lines);
      while (played.step() < scene.steps().size()) {
        Scene.Step step = scene.steps().get(played.step());
        assertThat(lines.size() - played.stepBegan()).as(step.task()).isLessThan(MAX_CLICKS);
        String next = step.next().apply(played.situation());
        assertThat(buttons(played, lines)).as(step.task()).contains(next);
        lines.add(next);
        played = Playback.of(play(), scene, lines);
        assertThat(played.stop().map(Stop::reason).or(() -> played(lines, scene))).isEmpty();
      }
    }
  }

  private Optional<String> played(List<String> lines, Scene scene) {
    return Playback.of(play(), scene, lines).broken().map(BrokenRule::seen);
  }

  private List<String> buttons(Playback played, List<String> lines) {
    TreeSet<String> words = new TreeSet<>(List.of(String.join(" ", lines).split(" ")));
    return Stream.concat(
            Choice.of(played.situation(), play().requests(), words).stream().map(Choice::command),
            played.situation().messages().stream().map(message -> "deliver " + message.place()))
        .toList();
  }

  /** Executes each {@code ./lab play NAME} that the pages of the lesson's exercises print. */
  @Test
  @Tag("slow")
  void playsOfTheExercisePagesFollowTheirScriptsAndCanBeContinued() throws IOException {
    Set<String> names = new TreeSet<>();
    for (Assignment exercise : Assignment.of(Lesson.current())) {
      String page = Files.readString(Lesson.current().directory().resolve(exercise.place()));
      PRINTED_PLAY.matcher(page).results().forEach(command -> names.add(command.group(1)));
    }
    assertThat(names).isNotEmpty();
    for (String name : names) {
      PlayStart start = PlayCommand.start(play(), name);
      assertThat(start.deviation()).as(name).isEmpty();
      List<String> lines = new ArrayList<>(start.lines());
      lines.add("run 500");
      Playback played = Playback.of(play(), null, lines);
      assertThat(played.stop()).as(name).isEmpty();
      assertThat(played.broken()).as(name).isEmpty();
    }
  }

  /** Also tests that correct servers break no rule, so that the bug is the reason. */
  @Test
  void commandsProvokeEachBugToFind() throws Exception {
    for (BugToFind bug : BugToFind.of(play())) {
      List<String> lines = new ArrayList<>(play().opening());
      lines.addAll(bug.commands());
      assertThat(rule(play().getClass(), lines)).as(bug.id()).isEmpty();
      assertThat(ruleWithBug(bug.bug(), lines)).as(bug.id()).isNotEmpty();
    }
  }

  /** Returns the rule that the last line breaks if the servers have a bug, or "" for none. */
  protected final String ruleWithBug(Bug bug, List<String> lines) throws Exception {
    try (MutantCompiler compiler = new MutantCompiler()) {
      ClassLoader mutant =
          new MutantLoader(compiler.compile(Lesson.current(), bug), getClass().getClassLoader());
      return (String)
          mutant
              .loadClass(PlaySuite.class.getName())
              .getMethod("rule", Class.class, List.class)
              .invoke(null, mutant.loadClass(play().getClass().getName()), lines);
    }
  }

  /** Returns the rule that the last line breaks, or "" if all rules hold. */
  public static String rule(Class<? extends LessonPlay> play, List<String> lines)
      throws ReflectiveOperationException {
    Playback played = Playback.of(play.getConstructor().newInstance(), null, lines);
    assertThat(played.stop()).isEmpty();
    assertThat(played.traces()).hasSameSizeAs(lines);
    return played.broken().map(BrokenRule::sentence).orElse("");
  }

  /** A visitor of the page may have no clone in which to run a command. */
  @Test
  void textsNameNoCommandOfTheTerminal() throws IOException {
    assertThat(Json.text(PlayPage.data(play()))).doesNotContain("./");
  }

  @Test
  void runningTimeReplacesACrashedLeader() {
    List<String> lines = new ArrayList<>(play().opening());
    for (int round = 0; round < 3; round++) {
      lines.add("run 1500");
      String leader = leaderAfter(lines);
      lines.addAll(List.of("crash " + leader, "run 1500"));
      assertThat(leaderAfter(lines)).isNotEqualTo(leader);
      lines.add("restart " + leader);
    }
  }

  @Test
  void heartbeatsOfRunningTimeAddNothingToTheDiagram() {
    List<String> lines = new ArrayList<>(play().opening());
    lines.add("run 1500");
    Playback played = Playback.of(play(), null, lines);
    Object before = played.excerpt().data(Excerpt.MAX_EVENTS, true, MessageWords::of).get("ev");
    lines.add("run 500");
    assertThat(played.continueWith(lines)).isTrue();
    assertThat(played.excerpt().data(Excerpt.MAX_EVENTS, true, MessageWords::of))
        .containsEntry("ev", before);
  }

  private String leaderAfter(List<String> lines) {
    Playback played = Playback.of(play(), null, lines);
    assertThat(played.stop()).isEmpty();
    assertThat(played.broken()).isEmpty();
    assertThat(played.situation().leader()).as("the leader after %s", lines).isPresent();
    return played.situation().leader().orElseThrow().id();
  }

  /** The page lets time run in small parts, and undo plays the same time in one part. */
  @Test
  void runInPartsShowsTheSamePageAsOneLongRun() {
    List<String> lines = new ArrayList<>(RandomPlay.of(play(), 1).lines());
    lines.add("run 1");
    Playback inParts = Playback.of(play(), null, lines);
    for (int millis = 8; millis < 700; millis += 7) {
      lines.set(lines.size() - 1, "run " + millis);
      assertThat(inParts.continueWith(lines)).isTrue();
    }
    assertThat(inParts.stop()).isEmpty();
    assertThat(inParts.broken()).isEmpty();
    assertThat(Json.text(PlayJson.of(inParts, lines)))
        .isEqualTo(Json.text(PlayJson.of(Playback.of(play(), null, lines), lines)));
  }

  /** Also tests that the checks accept everything that correct servers do. */
  @Test
  void randomPlayIsRepeatableAndBreaksNoRule() {
    for (int seed = 1; seed <= 4; seed++) {
      List<String> lines = RandomPlay.of(play(), seed).lines();
      assertThat(RandomPlay.of(play(), seed).lines()).isEqualTo(lines);
      Playback played = Playback.of(play(), null, lines);
      assertThat(played.stop()).as("seed %s", seed).isEmpty();
      assertThat(played.broken()).as("seed %s", seed).isEmpty();
    }
  }
}
