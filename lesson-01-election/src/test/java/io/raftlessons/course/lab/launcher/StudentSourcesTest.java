package io.raftlessons.course.lab.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StudentSourcesTest {
  private final Path lesson;
  private final StudentSources sources;

  StudentSourcesTest(@TempDir Path root) {
    lesson = root.resolve("lesson-01-x");
    List<String> roots = List.of(lesson + "/src/course/java", lesson + "/src/exercise/java");
    sources = new StudentSources(lesson, roots);
  }

  @Test
  void fileAmongOurTestsIsTheStudentsIfItsCodeNeedsAFileOfTheStudent() throws IOException {
    write("exercise", "p/Torn", "class Torn {");
    write("test", "p/TornTest", "class TornTest { Torn torn; }");
    write("test", "q/ImportTest", "import p.Torn; class ImportTest {}");
    write(
        "test", "p/Fixture", "class Fixture { char quote = '\"'; MyRaft raft; String s = \"\"; }");
    write("test", "p/CampaignTest", "class CampaignTest extends Fixture {}");
    write("test", "p/OurTest", "class OurTest { String s = \"MyRaft\"; /* Torn */ }");

    assertThat(sources.amongOurTests())
        .containsExactlyInAnyOrder(
            "p/TornTest.java", "q/ImportTest.java", "p/Fixture.java", "p/CampaignTest.java");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Entry", "String", "List", "LIMIT", "log", "OurTest", "package-info"})
  void helperWithANameThatOurTestUsesLeavesThatTestInTheBuild(String name) throws IOException {
    write("course", "p/Server", "interface Server { record Entry() {} }");
    write(
        "test",
        "p/OurTest",
        "import java.util.List; class OurTest implements Server { List<Entry> log; String LIMIT; }");
    write("exercise", "p/" + name, "class " + name + " {");

    assertThat(sources.amongOurTests()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"Segment", "Log", "Second"})
  void testFollowsItsHelperIfOurTypeOfThatNameIsNotInScope(String name) throws IOException {
    write("course", "q/Segment", "class Segment {}");
    write("course", "p/Fixture", "class Fixture { private record Log() {} }");
    write("exercise", "p/Segment", "class Segment {}\nclass Second {}");
    write("exercise", "p/Log", "class Log {}");
    write("test", "p/RecordsTest", "class RecordsTest extends Fixture { " + name + " used; }");

    assertThat(sources.amongOurTests()).containsExactly("p/RecordsTest.java");
  }

  @ParameterizedTest
  @ValueSource(strings = {"CRC", "crc", "Record", "Entry"})
  void testFollowsAHelperWhoseNameHasAnotherMeaningElsewhere(String name) throws IOException {
    write("course", "q/Server", "interface Server { record Entry() {} }");
    write("exercise", "p/" + name, "class " + name + " { static int size; }");
    write("test", "p/SumTest", "class SumTest implements Cloneable { int a = " + name + ".size; }");

    assertThat(sources.amongOurTests()).containsExactly("p/SumTest.java");
  }

  @Test
  void testFollowsAHelperThatHidesAClassImportedOnDemand() throws IOException {
    write("exercise", "p/Stack", "class Stack {}");
    write("test", "p/UndoTest", "import java.util.*; class UndoTest { Stack undo; }");
    write("test", "p/ByNameTest", "import java.util.Stack; class ByNameTest { Stack stack; }");
    write("test", "q/OtherTest", "import java.util.*; class OtherTest { Stack stack; }");

    assertThat(sources.amongOurTests()).containsExactly("p/UndoTest.java");
  }

  @Test
  void helperThatHidesAClassOfJavaLangTakesOnlyTheTestWithItsName() throws IOException {
    write("exercise", "p/Math", "class Math { static int abs(int x) { return x; } }");
    write("test", "p/MathTest", "class MathTest { int one = Math.abs(-1); }");
    write("test", "p/OurTest", "class OurTest { int one = Math.abs(-1); }");

    assertThat(sources.amongOurTests()).containsExactly("p/MathTest.java");
  }

  @Test
  void testFollowsAHelperThatAnEditorHasCompiled() throws IOException {
    String helper = write("exercise", "p/CRC", "class CRC {}").toString();
    String classes = lesson.resolve("target/test-classes").toString();
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-d", classes, helper))
        .isZero();
    write("test", "p/SumTest", "class SumTest { CRC crc; }");

    assertThat(new StudentSources(lesson, List.of(classes)).amongOurTests())
        .containsExactly("p/SumTest.java");
  }

  @Test
  void testOfOurClassStaysInTheBuildIfAHelperHasTheNameOfThatClass() throws IOException {
    write("course", "p/Log", "class Log {}");
    write("exercise", "p/Log", "class Log {");
    write("test", "p/LogTest", "class LogTest { Log log; }");

    assertThat(sources.amongOurTests()).isEmpty();
  }

  @Test
  void testOfAMyClassThatMavenCompilesStaysInTheBuild() throws IOException {
    write("course", "p/MyFsm", "class MyFsm {}");
    write("test", "p/FsmUseTest", "class FsmUseTest { MyFsm fsm; }");

    assertThat(sources.amongOurTests()).isEmpty();
  }

  @Test
  void annotationMakesAFileOfAnyNameATest() throws IOException {
    write("exercise", "p/Votes", "class Votes { @ParameterizedTest void a() {} }");
    write("exercise", "p/Helper", "class Helper { /* @Test */ }");

    assertThat(sources.tests()).map(StudentSources::className).containsExactly("Votes");
  }

  private Path write(String root, String name, String text) throws IOException {
    Path file = lesson.resolve("src/" + root + "/java/" + name + ".java");
    Files.createDirectories(file.resolveSibling(""));
    return Files.writeString(file, "package " + Path.of(name).getParent() + ";\n" + text);
  }
}
