package io.raftlessons.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.exercise.Assignment;
import io.raftlessons.course.exercise.ExerciseMethod;
import io.raftlessons.course.exercise.Hints;
import io.raftlessons.course.exercise.TypedMembers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the comments that {@code ./lab start} pastes, and the hints, of all exercises. */
class ExerciseTextsTest {
  /**
   * The exercises whose solution is little more than a list of calls. Only hints name the calls.
   */
  private static final Set<String> CALLS_ARE_THE_ANSWER =
      Set.of("2.4", "2.7", "2.8", "3.1", "3.5", "3.7");

  private static final Pattern CODE = Pattern.compile("\\{@(?:code|link) ([^}]*)}");

  static List<Named<Assignment>> exercises() throws IOException {
    List<Named<Assignment>> all = new ArrayList<>();
    for (Lesson lesson : Lesson.all()) {
      Assignment.of(lesson).forEach(exercise -> all.add(Named.of(exercise.id(), exercise)));
    }
    return all;
  }

  @ParameterizedTest
  @MethodSource("exercises")
  void commentOrHintsNameEveryGivenMemberThatTheSolutionUses(Assignment exercise)
      throws IOException {
    for (ExerciseMethod method : exercise.methods()) {
      Set<String> missing = new TreeSet<>(GivenMembers.usedBy(method));
      missing.removeAll(namesIn(comment(method)));
      if (CALLS_ARE_THE_ANSWER.contains(exercise.id())) {
        List.of(String.join(" ", Hints.of(exercise)).split("\\W+")).forEach(missing::remove);
      }
      assertThat(missing).as("members that %s uses and its texts lack", method).isEmpty();
    }
  }

  @ParameterizedTest
  @MethodSource("exercises")
  void everyCallInACommentFitsAGivenMethod(Assignment exercise) throws IOException {
    for (ExerciseMethod method : exercise.methods()) {
      assertThat(new TypedMembers(method).unknownCalls())
          .as("unknown calls of %s", method)
          .isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1.6 | askForPreVotes | void step.sendNow(String to, long term, Envelope.Builder body)",
        "3.3 | leaveIfRemoved | Optional<String> mostAdvanced(Step step)",
        "4.1 | keepNewest | SnapshotMeta latest",
        "4.2 | fellBehind | void outgoing.put(String peer, Outgoing transfer)",
        "4.4 | chunkStored | new Restore(SnapshotMeta meta)",
        "5.2 | highestOfEnough | Stream<CopyProgress> counted()",
        "5.2 | store | Store message.getStore()",
        "5.6 | accepts | Integer arrived.get(String id)",
        "5.5 | isDeleted | long copy.begin().getBase()",
      })
  void givenMemberHasItsTypes(String id, String name, String declaration) throws IOException {
    assertThat(new TypedMembers(method(id, name)).declarations()).contains(declaration);
  }

  @Test
  void givenMembersIncludeFieldsAndWhatLambdasAndMethodReferencesUse() throws IOException {
    assertThat(GivenMembers.usedBy(method("5.3", "attemptHeard")))
        .containsExactly("lastAttempt", "waitsSince");
    assertThat(GivenMembers.usedBy(method("5.4", "confirmedAt")))
        .containsExactly("highestOfEnough", "openAt");
    assertThat(GivenMembers.usedBy(method("5.4", "await"))).contains("PendingRead", "sendSoon");
  }

  @ParameterizedTest
  @MethodSource("exercises")
  void secondHintDescribesEveryMethod(Assignment exercise) throws IOException {
    for (ExerciseMethod method : exercise.methods()) {
      assertThat(Hints.of(exercise).get(1)).contains(method.name());
    }
  }

  @Test
  void everyFileWithHintsBelongsToAnExercise() throws IOException {
    for (Lesson lesson : Lesson.all()) {
      try (Stream<Path> files = Files.list(lesson.directory().resolve("src/hints"))) {
        assertThat(files.map(file -> String.valueOf(file.getFileName())))
            .filteredOn(name -> name.matches("[0-9]+\\.[0-9]+\\.txt"))
            .containsExactlyInAnyOrderElementsOf(
                Assignment.of(lesson).stream().map(exercise -> exercise.id() + ".txt").toList());
      }
    }
  }

  private static ExerciseMethod method(String id, String name) throws IOException {
    return Assignment.find(exercises().stream().map(Named::getPayload).toList(), id)
        .methods()
        .stream()
        .filter(method -> method.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the text of the comment as one line. */
  private static String comment(ExerciseMethod method) throws IOException {
    String contract = String.join("\n", method.contract());
    return contract.substring(0, contract.indexOf("*/")).replaceAll("\\s*\n\\s*\\*?\\s*", " ");
  }

  /** Returns the identifiers that a text marks as code, without the names of parameters. */
  private static Set<String> namesIn(String text) {
    Set<String> names = new TreeSet<>();
    CODE.matcher(text)
        .results()
        .forEach(
            code -> names.addAll(List.of(code.group(1).replaceAll("\\(.*?\\)", "").split("\\W+"))));
    return names;
  }
}
