package io.raftlessons.site.lesson.build;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.exercise.StudentPart;
import io.raftlessons.course.grading.GradedTest;
import io.raftlessons.course.grading.GradedTests;
import io.raftlessons.course.play.PlayCommand;
import io.raftlessons.runtime.FileTrees;
import io.raftlessons.script.ScriptSuite;
import io.raftlessons.site.api.StudentApi;
import io.raftlessons.site.bridge.Bridge;
import io.raftlessons.site.javascript.JavaScriptBuild;
import io.raftlessons.site.javascript.SiteFiles;
import io.raftlessons.site.lesson.BrowserLesson;
import io.raftlessons.site.lesson.BrowserTests;
import io.raftlessons.site.lesson.CourseFiles;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Compiles {@link BrowserLesson} to JavaScript, with the tests and the files of one lesson. */
public final class LessonProgram {
  /** The number of lessons that have a program. Lesson 5 needs a clone. */
  public static final int LESSONS = 4;

  /** The methods that the program refers to, but never calls. */
  private static final List<String> OMITTED =
      List.of(
          "io.raftlessons.course.exercise.CompilerErrors#of",
          "io.raftlessons.course.exercise.StudentClasses#addTo",
          "io.raftlessons.runtime.ThreadEventLoop#close",
          "io.raftlessons.runtime.ThreadEventLoop#wake",
          "io.raftlessons.snapshots.OwnedResources#closeSoon",
          "org.assertj.core.configuration.Configuration#applyAndDisplay",
          "org.assertj.core.internal.Failures#threadDumpDescription",
          "org.objectweb.asm.ClassWriter#getCommonSuperClass");

  private final Lesson lesson;
  private final Path generated;

  private LessonProgram(Lesson lesson, Path generated) {
    this.lesson = lesson;
    this.generated = generated;
  }

  /**
   * Writes the script and the signatures of a lesson.
   *
   * @param number the number of the lesson, from 1 to {@link #LESSONS}
   */
  public static void write(int number) throws IOException {
    Path scratch = Path.of("target", "course-classes", name(number));
    FileTrees.delete(scratch); // a class of an earlier build would hide the present one
    new LessonProgram(Lesson.all().get(number - 1), scratch.resolve("classes"))
        .write(name(number), scratch.resolve("junit"));
  }

  /** Returns the name of a lesson's program, such as {@code lesson-1}. */
  public static String name(int number) {
    return "lesson-" + number;
  }

  private void write(String name, Path forJUnit) throws IOException {
    List<GradedTest> tests = GradedTests.of(lesson);
    List<TestCase> cases = TestCase.of(tests, forJUnit);
    new LessonCodeWriter(generated)
        .write(cases, PlayCommand.lesson(lesson.name()), StudentPart.of(lesson));
    AssertionNotes.write(lesson, generated);
    Files.write(
        generated.resolve(BrowserTests.RESOURCE),
        tests.stream().map(test -> line(test, cases)).toList());
    writeCourseFiles();
    StudentApi api = StudentApi.ofLesson(lesson);
    Bridge.write(api, generated);
    String script =
        new JavaScriptBuild(BrowserLesson.class)
            .generated(generated)
            .substitutes("io.raftlessons.site.lesson.substitutes")
            .policy(LessonPolicy.class)
            .omitting(OMITTED)
            .quickAnalysis()
            .script();
    Files.writeString(SiteFiles.script(name), script);
    Files.write(SiteFiles.signatures(name), api.signatures());
  }

  private static String line(GradedTest test, List<TestCase> cases) {
    List<String> cells =
        new ArrayList<>(
            List.of(
                test.id(),
                test.selector(),
                Integer.toString(test.points()),
                test.section().name(),
                String.join(",", test.exercises()),
                String.join(",", test.rules()),
                String.join(",", test.bugs())));
    cases.stream().filter(each -> each.test().equals(test)).forEach(each -> cells.add(each.name()));
    return String.join("\t", cells);
  }

  private void writeCourseFiles() throws IOException {
    Path root = ScriptSuite.root();
    List<Path> files = new ArrayList<>();
    files.add(root.resolve("mvnw")); // marks the root of a clone
    files.add(lesson.directory().resolve("src/exercise/exercises.txt"));
    if (Files.isDirectory(lesson.directory().resolve("src/test/scripts"))) {
      files.addAll(ScriptSuite.scripts(lesson.name()));
    }
    for (StudentPart part : StudentPart.of(lesson)) {
      files.addAll(List.of(part.reference(), part.base()));
    }
    try (DataOutputStream out =
        new DataOutputStream(Files.newOutputStream(generated.resolve(CourseFiles.RESOURCE)))) {
      out.writeUTF(lesson.name());
      for (Path file : files) {
        byte[] content = file.endsWith("mvnw") ? new byte[0] : Files.readAllBytes(file);
        out.writeUTF(root.relativize(file).toString().replace('\\', '/'));
        out.writeInt(content.length);
        out.write(content);
      }
    }
  }
}
