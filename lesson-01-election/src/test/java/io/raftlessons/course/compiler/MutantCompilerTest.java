package io.raftlessons.course.compiler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.BrokenBugException;
import io.raftlessons.course.Budget;
import io.raftlessons.course.Bug;
import io.raftlessons.course.Bug.Edit;
import io.raftlessons.course.Lesson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.objectweb.asm.ClassReader;

/** Tests how a bug is compiled, and the errors if this is not possible. */
class MutantCompilerTest {
  @TempDir Path directory;

  @Test
  void onlyTheClassesOfTheChangedFileAreCompiled() throws Exception {
    Map<String, byte[]> classes = compile(in("core/RaftCore.java", "input.accept(step);", ";"));
    assertThat(classes)
        .containsKeys("io.raftlessons.core.RaftCore", "io.raftlessons.core.RaftCore$Work");
    assertThat(classes.keySet()).allMatch(name -> name.startsWith("io.raftlessons.core.RaftCore"));
  }

  @Test
  void loaderCombinesTheMutantWithAllOtherClasses() throws Exception {
    Bug bug = in("core/Role.java", "LEADER", "LEADER, BYSTANDER");
    ClassLoader here = MutantCompilerTest.class.getClassLoader();
    ClassLoader mutant = new MutantLoader(compile(bug), here);
    Class<?> role = mutant.loadClass("io.raftlessons.core.Role");
    assertThat(role.getEnumConstants()).hasSize(4);
    Class<?> user = mutant.loadClass("io.raftlessons.core.RaftCore");
    assertThat(user.getClassLoader()).isSameAs(mutant);
    assertThat(user.getMethod("role").getReturnType()).isSameAs(role);
    assertThat(mutant.loadClass("io.raftlessons.core.StepTest").getClassLoader()).isSameAs(mutant);
    assertThat(mutant.loadClass(Test.class.getName())).isSameAs(Test.class);
    assertThatThrownBy(() -> mutant.loadClass("io.raftlessons.core.Nothing"))
        .isInstanceOf(ClassNotFoundException.class);
  }

  @Test
  void editThatDoesNotMatchExactlyOnceIsRejected() {
    assertBroken(in("core/Role.java", "MONARCH", "x"), "matches 0 times in core/Role.java");
    assertBroken(
        in("core/RaftCore.java", "votedFor", "x"), "times in core/RaftCore.java instead of once");
    assertBroken(
        in("core/Role.java", "LEADER", "LEADER"), "the edits change nothing in core/Role.java");
  }

  @Test
  void editMatchesAlthoughCommentsAndLineBreaksHaveChanged() {
    Bug bug =
        in("core/Role.java", " * Old. */\nf(\"//a\"); // old\ng();", " * Old. */\nh(); // bug");
    assertThat(bug.mutate("f(\"//b\"); g(); /** New. */ f(\n\"//a\"); /* new */ g(); end();"))
        .isEqualTo("f(\"//b\"); g(); /** New. */ h(); end();");
    assertBroken(in("core/Role.java", "// only a comment", "x"), "matches 0 times");
  }

  @Test
  void rewordedCommentSelectsAmongEqualCodeOnlyIfItIsClearlyCloser() {
    String source = "no(); // The term is old.\nno(); // The log may lack entries.";
    assertThat(in("core/Role.java", "no(); // its log lacks entries", "yes();").mutate(source))
        .isEqualTo("no(); // The term is old.\nyes(); // The log may lack entries.");
    assertThatThrownBy(() -> in("core/Role.java", "no(); // it is stale", "yes();").mutate(source))
        .hasMessageContaining("matches 2 times");
  }

  @Test
  void editsAreAppliedOneAfterTheOther() {
    Bug bug =
        with("core/Role.java", List.of(new Edit("LEADER", "CHIEF"), new Edit("CHIEF", "BOSS")));
    assertThat(bug.mutate("enum Role { LEADER }")).isEqualTo("enum Role { BOSS }");
  }

  @Test
  void errorsOfTheCompilerAreReported() {
    assertBroken(
        in("core/Role.java", "LEADER", "LEADER }"), "does not compile: line", "class, interface");
    assertBroken(
        in("core/RaftCore.java", "role = Role.CANDIDATE;", "role = Role.NOBODY;"),
        "cannot find symbol",
        "NOBODY");
  }

  @Test
  void missingSourceFileIsReportedWithTheLesson() {
    assertBroken(in("core/Nothing.java", "a", "b"), Lesson.current().name(), "core/Nothing.java");
  }

  @Test
  void bugCanChangeAnEarlierLessonButNotALaterOne() throws IOException {
    for (int i = 1; i <= 3; i++) {
      Path source =
          directory.resolve("lesson-0" + i + "/src/main/java/io/raftlessons/p" + i + "/C.java");
      Files.createDirectories(source.getParent());
      Files.writeString(source, "class C" + i + " {}\r\n");
    }
    Lesson second = Lesson.in(directory).get(1);
    assertThat(second.source(in("p1/C.java", "", ""))).isEqualTo("class C1 {}\n");
    assertThat(second.source(in("p2/C.java", "", ""))).isEqualTo("class C2 {}\n");
    assertThatThrownBy(() -> second.source(in("p3/C.java", "", "")))
        .isInstanceOf(BrokenBugException.class)
        .hasMessageContaining("neither lesson-02 nor a lesson before it has p3/C.java");
  }

  @Test
  void jdkThatIsNewerThanAsmCompilesForTheNewestReleaseThatAsmReads() {
    List<String> options = MutantCompiler.releaseOptions(999);
    assertThat(options).hasSize(2).startsWith("--release");
    int release = Integer.parseInt(options.get(1));
    assertThat(new ClassReader(emptyClassFile(release)).getItemCount()).isOne();
    assertThatThrownBy(() -> new ClassReader(emptyClassFile(release + 1)))
        .hasMessageContaining("Unsupported class file version");
    assertThat(MutantCompiler.releaseOptions(release)).isEmpty();
  }

  /** Returns a class file without constants. The major version is 44 more than the release. */
  private static byte[] emptyClassFile(int release) {
    return ByteBuffer.allocate(24)
        .putInt(0xCAFEBABE)
        .putInt(44 + release)
        .putShort((short) 1)
        .array();
  }

  @Test
  void codeThatOverflowsTheStackOfTheCompilerIsAnErrorInTheSource() throws IOException {
    String text = "class My { int i = " + "(".repeat(100_000) + "1" + ")".repeat(100_000) + "; }";
    try (MutantCompiler compiler = new MutantCompiler(entry -> false)) {
      assertThatThrownBy(
              () -> compiler.compile(Map.of("My.java", text), IllegalStateException::new))
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("nested too deeply");
    }
  }

  private static Map<String, byte[]> compile(Bug bug) throws IOException {
    try (MutantCompiler compiler = new MutantCompiler()) {
      return compiler.compile(Lesson.current(), bug);
    }
  }

  private void assertBroken(Bug bug, String... problem) {
    assertThatThrownBy(() -> compile(bug))
        .isInstanceOf(BrokenBugException.class)
        .hasMessageContaining("X01.bug: ")
        .hasMessageContainingAll(problem);
  }

  private Bug in(String file, String find, String replace) {
    return with(file, List.of(new Edit(find, replace)));
  }

  private Bug with(String file, List<Edit> edits) {
    return new Bug(
        directory.resolve("X01.bug"),
        "X01",
        "title",
        "rule",
        "nobody",
        "",
        file,
        edits,
        List.of(),
        List.of(),
        Budget.USUAL,
        "text");
  }
}
