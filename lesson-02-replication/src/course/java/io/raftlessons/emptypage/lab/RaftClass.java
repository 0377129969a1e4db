package io.raftlessons.emptypage.lab;

import io.raftlessons.course.UsageException;
import io.raftlessons.course.testrun.TestTimeLimit;
import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.archive.Archive;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.LoopTurns;
import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A compiled solution, loaded with a {@link LoopLimit} and with static fields of its own. */
public final class RaftClass extends ClassLoader {
  private final RaftLesson lesson;
  private final String mainName;
  private final String storeName;

  /** The class files of the solution and of its helpers, by name. */
  private final Map<String, byte[]> classes;

  /** Loads the student's classes of a lesson. */
  public RaftClass(RaftLesson lesson, Map<String, byte[]> classes) {
    this(lesson, mainName(lesson, classes), SolutionRules.storeClass(lesson), classes);
  }

  /** Loads a solution of lesson 2 with another name. */
  RaftClass(String mainName, Map<String, byte[]> classes) {
    this(RaftLesson.FIGURE_2, mainName, "", classes);
  }

  /**
   * Loads a solution whose classes have other full names.
   *
   * @param storeName unused in a lesson without a store
   */
  RaftClass(RaftLesson lesson, String mainName, String storeName, Map<String, byte[]> classes) {
    super(RaftClass.class.getClassLoader());
    this.lesson = lesson;
    this.mainName = mainName;
    this.storeName = storeName;
    this.classes = classes;
    LoopTurns.beginClass();
  }

  private static String mainName(RaftLesson lesson, Map<String, byte[]> classes) {
    String ofLesson1 = RaftLesson.FIRST_PACKAGE + ".MyRaft";
    return lesson == RaftLesson.FIGURE_2 && classes.containsKey(ofLesson1)
        ? ofLesson1
        : SolutionRules.mainClass(lesson);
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
    // The added calls would hide the variables of a method's first line, and catch a step.
    byte[] limited = TestTimeLimit.isDebugged() ? compiled : LoopLimit.addTo(compiled);
    return defineClass(wanted, limited, 0, limited.length);
  }

  /**
   * Returns the constructors of the solution.
   *
   * @throws UsageException if a class, its interface or its constructor is missing
   */
  public Implementation implementation() {
    Implementation main = withMainClass().guardedBy(LoopLimit::run);
    if (!lesson.hasStore()) {
      return main;
    }
    Constructor<?> store =
        declared(storeName)
            .filter(Store.class::isAssignableFrom)
            .flatMap(type -> constructor(type, List.of(List.of(StoreOutside.class))))
            .orElseThrow(SolutionRules::incompleteStore);
    return main.withStore(outside -> (Store) create(store, outside));
  }

  private Implementation withMainClass() {
    Class<?> type =
        declared(mainName)
            .orElseThrow(
                () ->
                    lesson == RaftLesson.FIGURE_2
                        ? SolutionRules.missingConstructor(mainName)
                        : new UsageException(
                            "%1$s.java must begin with 'package %2$s;' and declare the class %1$s"
                                .formatted(lesson.mainClass(), lesson.packageName())));
    boolean hasInterface = SolutionRules.mainInterface(lesson).isAssignableFrom(type);
    Optional<Constructor<?>> found = constructor(type, SolutionRules.constructors(lesson));
    if (!hasInterface || found.isEmpty()) {
      throw lesson == RaftLesson.FIGURE_2
          ? SolutionRules.missingConstructor(mainName)
          : SolutionRules.incomplete(lesson, hasInterface, found.isPresent());
    }
    Constructor<?> main = found.get();
    if (lesson == RaftLesson.INGRESS) {
      return Implementation.ofIngress(
          (me, servers, outside) -> (Ingress) create(main, me, servers, outside));
    }
    if (lesson == RaftLesson.ARCHIVE) {
      return Implementation.ofArchive(bucket -> (Archive) create(main, bucket));
    }
    if (List.of(main.getParameterTypes()).contains(Snapshot.class)) {
      return Implementation.of(
          (me, servers, saved, snapshot, outside) ->
              (RaftServer) create(main, me, servers, saved, snapshot, outside));
    }
    return Implementation.of(
        (me, servers, saved, outside) -> (RaftServer) create(main, me, servers, saved, outside));
  }

  /** Returns a class of the solution; empty if its files do not declare that class. */
  private Optional<Class<?>> declared(String name) {
    try {
      return classes.containsKey(name) ? Optional.of(loadClass(name)) : Optional.empty();
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the first of the allowed constructors that a class has. */
  private static Optional<Constructor<?>> constructor(Class<?> type, List<List<Class<?>>> allowed) {
    for (List<Class<?>> parameters : allowed) {
      for (Constructor<?> constructor : type.getDeclaredConstructors()) {
        if (parameters.equals(List.of(constructor.getParameterTypes()))) {
          constructor.setAccessible(true);
          return Optional.of(constructor);
        }
      }
    }
    return Optional.empty();
  }

  private static Object create(Constructor<?> constructor, Object... args) {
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
    return SolutionRules.staticFields(this::staticValues);
  }

  private Map<String, Object> staticValues() {
    Map<String, Object> values = new TreeMap<>();
    try {
      for (String each : classes.keySet()) {
        for (Field field : loadClass(each).getDeclaredFields()) {
          if (Modifier.isStatic(field.getModifiers()) && !field.isSynthetic()) {
            field.setAccessible(true);
            values.put(
                each.substring(each.lastIndexOf('.') + 1) + "." + field.getName(), field.get(null));
          }
        }
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
    return values;
  }
}
