package io.raftlessons.emptypage.lab;

import io.raftlessons.course.UsageException;
import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Outside;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.check.Implementation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.TreeMap;

/** A compiled solution, loaded with a {@link LoopLimit} and with static fields of its own. */
final class RaftClass extends ClassLoader {
  private final String name;

  /** The class files of the solution and of its helpers, by name. */
  private final Map<String, byte[]> classes;

  RaftClass(String name, Map<String, byte[]> classes) {
    super(RaftClass.class.getClassLoader());
    this.name = name;
    this.classes = classes;
  }

  /**
   * Prefers the fresh classes, because an editor may have compiled older ones to the class path.
   */
  @Override
  protected synchronized Class<?> loadClass(String wanted, boolean resolve)
      throws ClassNotFoundException {
    byte[] compiled = classes.get(wanted);
    if (compiled == null) {
      return super.loadClass(wanted, resolve);
    }
    Class<?> loaded = findLoadedClass(wanted);
    if (loaded != null) {
      return loaded;
    }
    byte[] limited = LoopLimit.addTo(compiled);
    return defineClass(wanted, limited, 0, limited.length);
  }

  /**
   * Returns the constructor of the solution.
   *
   * @throws UsageException if the class or its constructor is missing
   */
  Implementation implementation() {
    try {
      Constructor<? extends RaftServer> constructor =
          loadClass(name)
              .asSubclass(RaftServer.class)
              .getDeclaredConstructor(int.class, int.class, Saved.class, Outside.class);
      constructor.setAccessible(true);
      return Implementation.of(
              (me, servers, saved, outside) -> create(constructor, me, servers, saved, outside))
          .guardedBy(LoopLimit::run);
    } catch (ClassNotFoundException | NoSuchMethodException | ClassCastException e) {
      throw SolutionRules.missingConstructor(name);
    }
  }

  private static RaftServer create(Constructor<? extends RaftServer> constructor, Object... args) {
    try {
      return constructor.newInstance(args);
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException unchecked
          ? unchecked
          : new IllegalStateException(e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Returns the contents of the static fields as text, by names such as {@code MyRaft.votes}.
   *
   * @throws UsageException if the initializer of a static field fails
   */
  Map<String, String> staticFields() {
    Map<String, String> contents = new TreeMap<>();
    try {
      for (String each : classes.keySet()) {
        for (Field field : loadClass(each).getDeclaredFields()) {
          if (Modifier.isStatic(field.getModifiers()) && !field.isSynthetic()) {
            field.setAccessible(true);
            contents.put(
                each.substring(each.lastIndexOf('.') + 1) + "." + field.getName(),
                SolutionRules.contents(field.get(null)));
          }
        }
      }
    } catch (ExceptionInInitializerError e) {
      throw SolutionRules.failedInitializer(e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
    return contents;
  }
}
