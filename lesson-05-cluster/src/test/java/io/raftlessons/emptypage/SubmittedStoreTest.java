package io.raftlessons.emptypage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.submissions.EqualCode;
import io.raftlessons.course.submissions.GradeFolder;
import io.raftlessons.course.submissions.Roster;
import io.raftlessons.emptypage.lab.RaftLesson;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the instructor's grader of lesson 5 on submissions with "your own Raft" of all lessons. */
class SubmittedStoreTest {
  private final Path root;

  SubmittedStoreTest(@TempDir Path root) {
    this.root = root;
  }

  /** Hands in a class of our solution, Raft or Store, as the student's class. */
  private Path submit(String student, RaftLesson lesson, String kind) throws IOException {
    Path sources = Path.of("..", lesson.directory(), "src/main/java", lesson.packagePath());
    String text = TextFile.readString(sources.resolve("Plain" + kind + ".java"));
    Path directory = root.resolve("in").resolve(student).resolve(lesson.directory());
    return Files.writeString(
        Files.createDirectories(directory).resolve("My" + kind + ".java"),
        text.replace("Plain" + kind, "My" + kind));
  }

  /** Grades all submissions, and returns the rows of the table. */
  private List<String> grade() throws IOException, InterruptedException {
    Lesson lesson = Lesson.current();
    PrintStream out = new PrintStream(OutputStream.nullOutputStream(), true, UTF_8);
    new GradeFolder(lesson, root.resolve("out"), Roster.none(), new EqualCode(lesson), out)
        .grade(root.resolve("in"));
    return Files.readAllLines(root.resolve("out/grades.csv"));
  }

  @Test
  @Tag("slow")
  void onlyTheRaftAndTheStoreOfThisLessonAreGraded() throws Exception {
    for (RaftLesson lesson : RaftLesson.rafts()) {
      submit("a-all", lesson, "Raft");
    }
    submit("a-all", RaftLesson.STORE, "Store");
    submit("b-earlier", RaftLesson.SNAPSHOTS, "Raft");
    submit("c-ours", RaftLesson.STORE, "Raft");
    Files.writeString(
        submit("c-ours", RaftLesson.STORE, "Store"),
        "package io.raftlessons.emptypage.lesson5;\n"
            + "class MyStore { Object ours = new PlainStore(null); }");

    List<String> rows = grade();
    assertThat(rows.get(0)).endsWith(",note,equal_code,own_raft,own_raft_note");
    assertThat(rows.get(1)).endsWith(",100,\"\"");
    assertThat(rows.get(2)).endsWith(",\"\",\"\"");
    assertThat(rows.get(3)).contains(",0,\"MyStore uses io.raftlessons.emptypage.lesson5.Plain");
  }

  @Test
  @Tag("slow")
  void studentsWhoStartFromOurSolutionAreNotSuspectedOfCopying() throws Exception {
    for (String student : List.of("ann", "bob")) {
      Path file = submit(student, RaftLesson.SNAPSHOTS, "Raft");
      Files.writeString(file, Files.readString(file).replace("lesson4", "lesson5"));
    }
    assertThat(grade().get(1)).startsWith("\"ann\"").doesNotContain("bob");
  }
}
