package io.raftlessons.course.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.compiler.MutantLoader;
import io.raftlessons.course.exercise.Assignment;
import io.raftlessons.course.exercise.Starter;
import io.raftlessons.course.exercise.StudentCode;
import io.raftlessons.course.exercise.StudentPart;
import io.raftlessons.course.grading.SubmittedParts;
import io.raftlessons.course.testrun.Outcome;
import io.raftlessons.course.testrun.Outcome.Colour;
import io.raftlessons.course.testrun.TestRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the exercises of a lesson. Each lesson with exercises has a subclass. */
@Tag("slow")
public abstract class StarterSuite {
  /** Returns one graded test, as {@code package.Class#method}, for each of several exercises. */
  protected abstract List<String> fewTests();

  @TempDir Path directory;
  private final Lesson lesson = Lesson.current();

  private List<Outcome> outcomes() {
    return StudentImplementation.whileTesting(
        directory,
        () -> {
          MutantLoader loader = new MutantLoader(Map.of(), StarterSuite.class.getClassLoader());
          return fewTests().stream().map(test -> TestRun.of(test, loader)).toList();
        });
  }

  /** Does not check the files that a student has changed. */
  @Test
  void startersInTheRepositoryAreThoseOfLabStart() throws IOException {
    for (StudentPart part : StudentPart.of(lesson)) {
      String file = TextFile.readString(part.starterFile());
      if (!file.contains("@Override")) {
        assertThat(file).isEqualTo(Starter.of(part));
      }
    }
  }

  /**
   * Students edit the starters in their clones, so a change of a starter would make their next
   * {@code git pull} fail. {@link Starter} derives a starter from the constructor of the reference.
   */
  @Test
  void startersAreThoseOfTheRelease() throws IOException {
    Path zip = lesson.directory().resolve("src/test/resources/released/starters.zip");
    Starter.write(lesson, directory, exercise -> false);
    try (FileSystem released = FileSystems.newFileSystem(zip);
        Stream<Path> entries = Files.walk(released.getPath("io"))) {
      // No reference class generates the starters of "your own Raft". See EmptyPageStarterTest.
      List<Path> starters =
          entries
              .filter(Files::isRegularFile)
              .filter(file -> !file.startsWith("io/raftlessons/emptypage"))
              .toList();
      assertThat(starters).isNotEmpty();
      for (Path starter : starters) {
        assertThat(directory.resolve(starter.toString()))
            .usingCharset(StandardCharsets.UTF_8)
            .hasContent(Files.readString(starter));
      }
    }
  }

  /** A student can write each method with what the class inherits. */
  @Test
  void testsPassWithTheReferencesMethods() throws IOException {
    Starter.write(lesson, directory, exercise -> true);
    assertThat(StudentImplementation.whileTesting(directory, SubmittedParts::check).why())
        .isEmpty();
    assertThat(outcomes()).allMatch(o -> o.colour() == Colour.GREEN);
  }

  @Test
  void nothingIsWrittenInTheStarters() throws IOException {
    Starter.write(lesson, directory, exercise -> false);
    assertThat(outcomes())
        .extracting(Outcome::colour)
        .contains(Colour.BROKEN)
        .doesNotContain(Colour.RED);
  }

  /** The methods that {@code ./lab start} adds compile, but call the reference. */
  @Test
  void startedExercisesRunButAreNotWritten() throws IOException {
    Starter.write(lesson, directory, exercise -> false);
    List<Assignment> exercises = Assignment.of(lesson);
    StudentImplementation.whileTesting(
        directory,
        () -> {
          try {
            assertThat(Starter.add(exercises))
                .hasSameSizeAs(exercises.stream().flatMap(e -> e.methods().stream()).toList());
            assertThat(Starter.add(exercises)).isEmpty();
            for (StudentPart part : StudentPart.of(lesson)) {
              assertThat(directory.resolve(part.file())).content().doesNotContain("{@");
            }
            assertThat(StudentCode.compile(lesson).open())
                .containsExactlyInAnyOrderElementsOf(
                    exercises.stream().map(Assignment::id).toList());
          } catch (IOException e) {
            throw new AssertionError(e);
          }
          return true;
        });
  }
}
