package io.raftlessons.course.story;

import io.raftlessons.course.NotStarted;
import io.raftlessons.course.play.LessonPlay;
import io.raftlessons.course.play.PlayCommand;
import io.raftlessons.script.Commands;
import io.raftlessons.sim.Violation;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * Searches for a story about the servers of lessons 1 to 3. The walks have a fixed seed, so the
 * same code and the same number of walks always give the same story.
 */
public final class StorySearch {
  /** The maximum number of commands of a story, without those that create the group. */
  static final int MAX_COMMANDS = 15;

  /** The number of failed walks of which the search chooses the shortest. */
  private static final int CANDIDATES = 3;

  /** The number of commands at which the search does not look for a shorter story. */
  private static final int SHORT_ENOUGH = 5;

  private static final List<String> SERVERS = List.of("n1", "n2", "n3", "n4", "n5");

  private final LessonPlay lesson;
  private final Commands commands;
  private final SplittableRandom random = new SplittableRandom(1);

  private StorySearch(LessonPlay lesson) {
    this.lesson = lesson;
    commands = lesson.commands();
  }

  /** Calls {@link #script} with the servers of another class loader. */
  @SuppressWarnings("unchecked")
  static List<String> scriptIn(ClassLoader loader, String lesson, IntPredicate mayWalk)
      throws ReflectiveOperationException {
    try {
      return (List<String>)
          loader
              .loadClass(StorySearch.class.getName())
              .getMethod("script", String.class, IntPredicate.class)
              .invoke(null, lesson, mayWalk);
    } catch (InvocationTargetException e) {
      throw new IllegalStateException(String.valueOf(e.getCause()), e.getCause());
    }
  }

  /**
   * Returns the {@linkplain Story#script script} of the shortest story; empty if none was found.
   *
   * @param lesson the name of the lesson's directory
   * @param mayWalk receives the number of walks so far, and returns whether another one may start
   */
  public static List<String> script(String lesson, IntPredicate mayWalk) {
    StorySearch search = new StorySearch(PlayCommand.lesson(lesson));
    List<Story> found = new ArrayList<>();
    for (int walks = 0; needsMore(found) && mayWalk.test(walks); walks++) {
      search
          .walk(walks)
          .filter(story -> story.commands().size() <= MAX_COMMANDS)
          .ifPresent(found::add);
    }
    return found.stream()
        .min(Comparator.comparing(story -> story.commands().size()))
        .map(Story::script)
        .orElse(List.of());
  }

  private static boolean needsMore(List<Story> found) {
    return found.size() < CANDIDATES
        && found.stream().allMatch(story -> story.commands().size() > SHORT_ENOUGH);
  }

  /** Makes one walk, and returns its story if it breaks a rule. */
  private Optional<Story> walk(int number) {
    boolean hasLog = commands.has("propose");
    boolean ofLeaders = hasLog && number % 3 != 2; // each kind finds bugs that the other misses
    int size = ofLeaders ? 3 : Math.max(3, random.nextInt(6));
    String cluster = "cluster " + String.join(" ", SERVERS.subList(0, size));
    List<String> opening =
        ofLeaders || random.nextInt(6) > 0
            ? List.of("without-pre-vote", cluster)
            : List.of(cluster);
    Supplier<Attempt> newGroup = () -> new Attempt(lesson, commands, opening);
    Attempt attempt = newGroup.get();
    try {
      Walk walk = new Walk(attempt, commands, random.split());
      if (ofLeaders) {
        walk.leaders();
      } else {
        walk.mixed(hasLog ? 70 : 40);
      }
      return Optional.empty();
    } catch (NotStarted needsAnotherExercise) {
      return Optional.empty();
    } catch (Violation violation) {
      FailedWalk failed = new FailedWalk(newGroup, attempt, violation);
      failed.shorten();
      return Optional.of(new Story(opening, failed.script(), failed.violation()));
    }
  }
}
