package io.raftlessons.course.exercise;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.Lesson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HintsTest {
  @TempDir Path directory;

  @Test
  void hintsAreShownOneAtATimeAndTheLastOneIsRepeated() throws IOException {
    Hints hints = Hints.in(directory.resolve("hints"));
    assertThat(hints.next(vote("1.3")))
        .isEqualToNormalizingNewlines(
            """
            Exercise 1.3: Vote. RV-2. exercises/README.md; about 20 minutes.
            Hint 1 of 3:
              think
            To see the next hint, repeat this command.
            """);
    assertThat(hints.next(vote("1.3"))).contains("Hint 2 of 3:\n  read");
    assertThat(hints.next(vote("1.3")))
        .contains("Hint 3 of 3:\n  do a\n    then b\nThis is the last hint.");
    assertThat(hints.next(vote("1.3"))).contains("Hint 3 of 3");
  }

  @Test
  void numberOfSeenHintsIsStoredForEachExercise() throws IOException {
    Hints.in(directory).next(vote("1.3"));
    assertThat(Hints.in(directory).next(vote("1.3"))).contains("Hint 2 of 3");
    assertThat(Hints.in(directory).next(vote("1.4"))).contains("Hint 1 of 3");
  }

  @Test
  void fileWithoutTheThirdHintIsRejectedWithItsName() throws IOException {
    Assignment exercise = exercise("1.3", "hint-1: think\nhint-2: read\n");
    assertThatThrownBy(() -> Hints.of(exercise))
        .hasMessageEndingWith("1.3.txt: 'hint-3' is missing");
  }

  private Assignment vote(String id) throws IOException {
    return exercise(id, "hint-1: think\nhint-2: read\nhint-3:\n    do a\n      then b\n");
  }

  private Assignment exercise(String id, String hints) throws IOException {
    Path folder = Files.createDirectories(directory.resolve("src/hints"));
    Files.writeString(folder.resolve(id + ".txt"), hints);
    ExerciseMethod method =
        ExerciseMethod.of(new Lesson(directory), "election.ReferenceElection#onRequestVote");
    return new Assignment(id, "Vote", List.of(method), "RV-2", 20, 2, "exercises/README.md");
  }
}
