package io.raftlessons.course.lab;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.exercise.OwnTest;
import io.raftlessons.course.lab.launcher.LessonSuite;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.platform.commons.support.ReflectionSupport;

/** Runs {@code ./lab test NAME}: a student's test on the student's code, or ours on our code. */
record NamedTestCommand(Lesson lesson, PrintStream out) {
  /** Returns whether the arguments of {@code ./lab} are only the name of a student's test class. */
  boolean namesOwnTest(List<String> args) throws IOException {
    return args.size() == 1
        && args.get(0).matches("\\p{Lu}[^*,]*")
        && !ownTests(TestNames.of(args.get(0))).isEmpty();
  }

  /**
   * Runs the named classes and methods, and returns whether none fails.
   *
   * @throws UsageException if a name matches no test
   */
  boolean run(List<String> args) throws IOException {
    List<String> all = TestNames.split(String.join(",", args));
    if (all.isEmpty()) {
      throw new UsageException("name a test class or a method, as in ./lab test MyRaftTest");
    }
    ListedRun run = new ListedRun(out::println);
    List<String> ours = new ArrayList<>();
    for (String name : all) {
      int before = run.size();
      TestNames names = TestNames.of(name);
      List<OwnTest> own = ownTests(names);
      for (OwnTest test : own) {
        out.println("Your test: " + test.file());
        CompiledOwnTest.compileAndRun(test, names, run);
        OwnTestReport.earlierSubject(test).ifPresent(note -> out.println("Warning: " + note));
      }
      if (own.isEmpty() || name.contains("*")) {
        runOurs(names, run);
        ours.add(name);
      }
      if (run.size() == before) {
        throw new UsageException(
            "there is no test '%s' in %s. Name a class or a method, as in VotingTest#voteSurvivesARestart"
                .formatted(name, lesson.name()));
      }
    }
    out.println(run.count());
    if (!ours.isEmpty() && !StudentImplementation.isChosen()) {
      new ExerciseVerdict(lesson)
          .failure(TestNames.of(String.join(",", ours)))
          .ifPresent(out::println);
    }
    return !run.hasFailure();
  }

  private List<OwnTest> ownTests(TestNames names) throws IOException {
    return OwnTest.in(lesson).stream().filter(names::maySelectIn).toList();
  }

  private void runOurs(TestNames names, ListedRun run) {
    List<Class<?>> classes =
        ReflectionSupport.findAllClassesInClasspathRoot(
            lesson.directory().resolve("target/test-classes").toUri(),
            type -> !Modifier.isAbstract(type.getNestHost().getModifiers()),
            names::maySelectIn);
    int before = run.size();
    // The time limit is meant for a student's endless loop. Some of our tests need longer.
    StudentImplementation.with(
        Map.of("test.seconds", "0"),
        () -> {
          run.run(classes, NamedTestCommand.class.getClassLoader(), names);
          return true;
        });
    boolean testsStudent =
        StudentImplementation.isChosen()
            || classes.stream().allMatch(type -> type.getName().contains(".ownraft."));
    if (run.size() > before && !testsStudent) {
      out.println(LessonSuite.WHOSE_CODE);
    }
  }
}
