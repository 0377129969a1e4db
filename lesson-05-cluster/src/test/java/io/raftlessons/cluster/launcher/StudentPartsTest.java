package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a student's files are compiled for the nodes, and the messages if that fails. */
@Tag("slow")
@Tag("cluster")
@Tag("release")
class StudentPartsTest {
  @TempDir Path repository;

  @BeforeEach
  void lessons() throws IOException {
    write(1, "class MyElection implements Runnable { public void run() { } }");
    write(2, "class MyReplication { }");
  }

  private void write(int lesson, String text) throws IOException {
    Path file = repository.resolve("lesson-0" + lesson + "-x/src/exercise/java/p/My.java");
    Files.createDirectories(file.getParent());
    Files.writeString(file, "package p;\n" + text);
  }

  private StudentParts compile(String wanted) {
    return StudentParts.compile(repository, wanted, repository.resolve("mine"));
  }

  @Test
  void allLessonsAreUsedByDefault() {
    StudentParts parts = compile(StudentParts.ALL);
    assertThat(parts.lessons()).containsExactly(1, 2);
    assertThat(parts.describe()).isEqualTo("the parts of lessons 1, 2 are yours");
    assertThat(parts.classes().orElseThrow().resolve("p/MyElection.class")).exists();
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "windows-1252"})
  void exerciseIsCompiledInTheEncodingsThatEditorsSave(String charset) throws IOException {
    String mark = charset.startsWith("UTF") ? "\uFEFF" : "";
    Files.writeString(
        repository.resolve("lesson-01-x/src/exercise/java/p/My.java"),
        mark + "package p;\r\n// J\u00FCrgen\r\nclass MyOther { }",
        Charset.forName(charset));
    assertThat(compile("1").classes().orElseThrow().resolve("p/MyOther.class")).exists();
  }

  @Test
  void studentTestsAreNotCompiled() throws IOException {
    Files.writeString(
        repository.resolve("lesson-01-x/src/exercise/java/p/MyVoteTest.java"),
        "package p;\nclass MyVoteTest { @org.nowhere.Test void test() {} }");
    assertThat(compile("1").lessons()).containsExactly(1);
    assertThat(repository.resolve("mine/p/MyVoteTest.class")).doesNotExist();
  }

  @Test
  void onlyTheHelpersThatAPartUsesAreCompiled() throws IOException {
    Path directory = repository.resolve("lesson-01-x/src/exercise/java/p");
    write(1, "class MyElection { Votes votes; }");
    Files.writeString(directory.resolve("Votes.java"), "package p; class Votes {}");
    Files.writeString(directory.resolve("Draft.java"), "package p; class Draft {");
    Files.writeString(directory.resolve("MyChecks.java"), "import org.junit.Unknown;");
    assertThat(compile("1").classes().orElseThrow().resolve("p/Votes.class")).exists();
  }

  @Test
  void filesOfTheEmptyPageAreNotCompiled() throws IOException {
    Path directory =
        repository.resolve("lesson-01-x/src/exercise/java/io/raftlessons/emptypage/lesson5");
    Files.writeString(Files.createDirectories(directory).resolve("MyStore.java"), "half written");
    assertThat(compile("1").lessons()).containsExactly(1);
  }

  @Test
  void earlierClassesAreDeletedBeforeCompiling() throws IOException {
    compile("1");
    write(1, "class MyOther { }");
    compile("1");
    assertThat(repository.resolve("mine/p/MyElection.class")).doesNotExist();
    assertThat(repository.resolve("mine/p/MyOther.class")).exists();
  }

  @Test
  void lessonWithoutExercisesIsRefused() {
    for (String wanted : new String[] {"3", "0", "x", "1,5"}) {
      assertThatThrownBy(() -> compile(wanted))
          .isInstanceOf(CommandException.class)
          .hasMessage(
              "--mine=" + wanted + ": unknown lesson. There are exercises for lessons [1, 2]");
    }
  }

  @Test
  void compilerErrorIsReportedWithItsLine() throws IOException {
    write(1, "class MyElection {\n  int x = \"one\";\n}");
    assertThatThrownBy(() -> compile("1"))
        .isInstanceOf(CommandException.class)
        .hasMessageContaining("your exercises do not compile")
        .hasMessageContaining("My.java:3");
  }
}
