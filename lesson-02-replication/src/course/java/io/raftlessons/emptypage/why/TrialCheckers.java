package io.raftlessons.emptypage.why;

import io.raftlessons.course.TextFile;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Trials;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.Variant;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the checkers of the ingress and of the archive. {@code ./lab raft why --step 5} also runs
 * in lessons that do not build lesson 5, and there this class compiles the checker in memory.
 */
final class TrialCheckers {
  private static final Map<Goal, Trials.Provider> COMPILED = new ConcurrentHashMap<>();

  private TrialCheckers() {}

  static Trials.Provider of(Goal goal) {
    return Trials.provider(goal)
        .orElseGet(() -> COMPILED.computeIfAbsent(goal, TrialCheckers::compile));
  }

  private static Trials.Provider compile(Goal goal) {
    RaftLesson lesson = RaftLesson.of(goal);
    String subject = lesson.classes().get(0);
    String packagePath = "io/raftlessons/emptypage/" + subject.toLowerCase(Locale.ROOT) + "/check/";
    String name = packagePath.replace('/', '.') + subject + "Checker";
    Path directory = Variant.ROOT.resolve(lesson.directory() + "/src/course/java/" + packagePath);
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "[!.]*.java");
        MutantCompiler compiler = new MutantCompiler()) {
      Map<String, String> sources = new TreeMap<>();
      for (Path file : files) {
        sources.put(packagePath + file.getFileName(), TextFile.readString(file));
      }
      ClassLoader loader = loaderOf(compiler.compile(sources, IllegalStateException::new));
      return loader
          .loadClass(name)
          .asSubclass(Trials.Provider.class)
          .getConstructor()
          .newInstance();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot create " + name, e);
    }
  }

  private static ClassLoader loaderOf(Map<String, byte[]> classes) {
    return new ClassLoader(Trials.class.getClassLoader()) {
      @Override
      protected Class<?> findClass(String name) throws ClassNotFoundException {
        byte[] code = classes.get(name);
        return code == null ? super.findClass(name) : defineClass(name, code, 0, code.length);
      }
    };
  }
}
