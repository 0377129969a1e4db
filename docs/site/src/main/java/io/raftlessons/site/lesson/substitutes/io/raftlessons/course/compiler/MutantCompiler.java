package io.raftlessons.site.lesson.substitutes.io.raftlessons.course.compiler;

import io.raftlessons.site.lesson.StudentServers;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/** Returns the classes that the page's compiler has written for the loaded files. */
public final class MutantCompiler implements AutoCloseable {
  public MutantCompiler(Predicate<String> visible) {}

  public Map<String, byte[]> compile(
      Map<String, String> texts, Function<String, RuntimeException> failure) {
    return StudentServers.compiled();
  }

  @Override
  public void close() {}
}
