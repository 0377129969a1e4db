package io.raftlessons.course.lab;

import io.raftlessons.course.compiler.MutantCompiler;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;
import org.junit.platform.commons.support.ReflectionSupport;

/** Loads the course again together with the checker, which lesson 1's class path lacks. */
final class CheckerLoader extends URLClassLoader {
  private final String classPath;

  CheckerLoader(List<Path> entries) throws IOException {
    super(new URL[0], ClassLoader.getPlatformClassLoader());
    for (Path entry : entries) {
      addURL(entry.toUri().toURL());
    }
    classPath = String.join(File.pathSeparator, entries.stream().map(Path::toString).toList());
  }

  /** Shares JUnit with the running test, so that JUnit recognizes the checker's tests. */
  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    boolean isJunit = name.startsWith("org.junit.") || name.startsWith("org.opentest4j.");
    return isJunit ? Class.forName(name) : super.findClass(name);
  }

  /** Calls a static method of this loader's {@link OwnRaft}, and passes its exceptions on. */
  @Nullable Object callOwnRaft(String name, int argument) throws ReflectiveOperationException {
    Method method = loadClass(OwnRaft.class.getName()).getMethod(name, int.class);
    Runnable leave = enter();
    try {
      return ReflectionSupport.invokeMethod(method, null, argument);
    } finally {
      leave.run();
    }
  }

  /** Runs a test that the classes of this loader have created. */
  void execute(Executable test) throws Throwable {
    Runnable leave = enter();
    try {
      test.execute();
    } finally {
      leave.run();
    }
  }

  /** Lets service loaders and the compiler see the checker. Returns the action that undoes it. */
  private Runnable enter() {
    Thread thread = Thread.currentThread();
    ClassLoader loaderBefore = thread.getContextClassLoader();
    String pathBefore = MutantCompiler.classPath();
    thread.setContextClassLoader(this);
    System.setProperty(MutantCompiler.COMPILE_PATH, classPath);
    return () -> {
      thread.setContextClassLoader(loaderBefore);
      System.setProperty(MutantCompiler.COMPILE_PATH, pathBefore);
    };
  }

  @Override
  public void close() {
    try {
      super.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
