package io.raftlessons.course.lab;

import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.compiler.MutantLoader;
import io.raftlessons.course.exercise.CompilerErrors;
import io.raftlessons.course.exercise.ExerciseFiles;
import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.exercise.OwnTest;
import io.raftlessons.course.exercise.StudentClasses;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A student's test, compiled in memory together with the saved files that it tests. */
record CompiledOwnTest(OwnTest test, Map<String, byte[]> classes) {
  /**
   * Compiles a test.
   *
   * @throws CompilerErrors if the test or a file that it needs does not compile
   */
  static CompiledOwnTest of(OwnTest test) throws IOException {
    Set<Path> files = new LinkedHashSet<>();
    test.sources().forEach(source -> files.add(Path.of(source.path())));
    // Our fixtures and base classes create the student's objects, so a test need not name them.
    if (test.isAboutExercises()) {
      ExerciseFiles.in(test.lesson()).forEach(source -> files.add(Path.of(source.path())));
    }
    for (OwnClass own : OwnClass.values()) {
      if (test.isAbout(own) && Files.exists(own.file())) {
        files.addAll(own.files());
      }
    }
    return new CompiledOwnTest(
        test, OwnClass.compile(List.copyOf(files), OwnClassTests::withoutExit));
  }

  /** Compiles and runs a test. An error of the compiler counts as a failed test. */
  static void compileAndRun(OwnTest test, TestNames names, ListedRun run) throws IOException {
    try {
      of(test).run(names, run);
    } catch (CompilerErrors errors) {
      run.fail(test.name() + " cannot be compiled", String.valueOf(errors.getMessage()));
    }
  }

  /** Runs the named methods of the test on the student's code. */
  void run(TestNames names, ListedRun run) {
    Map<String, String> settings =
        Map.ofEntries(
            Map.entry("raft.impl", test.isAboutExercises() ? "mine" : "reference"),
            Map.entry("raft.mine", test.lesson().number()),
            Map.entry("ex", ""),
            Map.entry(StudentClasses.LOADER_HAS_THEM, "true"));
    StudentImplementation.with(
        settings,
        () -> {
          try {
            runInNewLoader(names, run);
            return true;
          } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
          }
        });
  }

  /** The loader defines our classes again, so that the test can use the package-private ones. */
  private void runInNewLoader(TestNames names, ListedRun run) throws ReflectiveOperationException {
    ClassLoader loader = new MutantLoader(classes, CompiledOwnTest.class.getClassLoader());
    for (OwnClass own : OwnClass.values()) {
      if (classes.containsKey(own.myName())) {
        loader
            .loadClass(OwnClassTests.class.getName())
            .getMethod("replaceOurs", Class.class)
            .invoke(null, loader.loadClass(own.myName()));
      }
    }
    List<Class<?>> concrete = new ArrayList<>();
    for (String name : test.classNames()) {
      if (classes.containsKey(name)) {
        addWithMembers(loader.loadClass(name), concrete);
      }
    }
    int before = run.size();
    run.run(concrete, loader, names);
    if (run.size() == before && !concrete.isEmpty()) {
      run.fail(
          test.name(),
          names.equals(TestNames.ALL)
              ? "This class has no test. Mark a method with @Test."
              : "This class has no such test. Check the method's name, and its annotation @Test.");
    }
  }

  /** Leaves out an abstract class, whose tests run in its subclasses. */
  private static void addWithMembers(Class<?> type, List<Class<?>> concrete) {
    if (!Modifier.isAbstract(type.getModifiers())) {
      concrete.add(type);
      List.of(type.getDeclaredClasses()).forEach(member -> addWithMembers(member, concrete));
    }
  }
}
