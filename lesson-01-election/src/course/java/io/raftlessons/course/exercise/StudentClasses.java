package io.raftlessons.course.exercise;

import static java.util.Objects.requireNonNull;

import io.raftlessons.course.Lesson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Defines the student's classes in the packages of the reference's classes, so that they can use
 * package-private members. They are compiled in memory when they are first used.
 *
 * <p>Thread-safe.
 */
public final class StudentClasses {
  /**
   * System property that is true if the class loader already has the compiled classes, like the
   * loader of a {@code GradeRun}. The classes themselves do not show whether the loader has them,
   * because an editor may have compiled the student's files, too.
   */
  public static final String LOADER_HAS_THEM = "raft.compiled";

  /**
   * The numbers of the lessons whose classes are defined. A class loader can define a class only
   * once, so another version of a file needs another class loader.
   */
  private static final Map<String, Map<String, byte[]>> DEFINED = new TreeMap<>();

  private StudentClasses() {}

  /**
   * Returns a class by its name; empty if the student has no such class.
   *
   * @param neighbour a class with the loader that must define the student's classes
   * @throws IllegalStateException if the student's files do not compile
   */
  public static synchronized Optional<Class<?>> find(
      Lesson lesson, String name, Class<?> neighbour) {
    if (Boolean.getBoolean(LOADER_HAS_THEM)) {
      return defined(name, neighbour.getClassLoader());
    }
    Map<String, byte[]> classes = DEFINED.get(lesson.number());
    if (classes == null) {
      classes = StudentCode.compile(lesson).classes();
      define(lesson, classes, neighbour.getClassLoader());
      DEFINED.put(lesson.number(), classes);
    }
    return classes.containsKey(name) ? defined(name, neighbour.getClassLoader()) : Optional.empty();
  }

  /**
   * Defines the student's classes in a loader, if the loader can take all of them. It cannot take a
   * class of another package than those of the lesson's parts. Nor can it take a class that is on
   * the class path too, for example because an editor has compiled an older version.
   *
   * @return whether the classes were defined
   */
  public static boolean addTo(ClassLoader loader, Lesson lesson, Map<String, byte[]> classes) {
    Set<String> packages = packages(lesson, loader).keySet();
    for (String name : classes.keySet()) {
      if (!packages.contains(packageOf(name))
          || loader.getResource(name.replace('.', '/') + ".class") != null) {
        return false;
      }
    }
    define(lesson, classes, loader);
    return true;
  }

  private static void define(Lesson lesson, Map<String, byte[]> classes, ClassLoader loader) {
    ArrayDeque<String> left = new ArrayDeque<>();
    Map<String, MethodHandles.Lookup> packages = packages(lesson, loader);
    for (Map.Entry<String, byte[]> type : classes.entrySet()) {
      if (packages.containsKey(packageOf(type.getKey()))) {
        left.add(type.getKey());
      } else {
        addHelper(type.getKey(), type.getValue(), loader);
      }
    }
    for (int failures = 0; !left.isEmpty() && failures < 2 * classes.size(); ) {
      String name = left.remove();
      try {
        requireNonNull(packages.get(packageOf(name)), name).defineClass(classes.get(name));
        failures = 0;
      } catch (NoClassDefFoundError needsAnother) {
        failures++;
        if (defined(name, loader).isEmpty()) {
          left.add(name);
        }
      } catch (IllegalAccessException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  /** Gives the grader's {@code MutantLoader} a class for whose package there is no lookup. */
  static void addHelper(String name, byte[] classFile, ClassLoader loader) {
    try {
      // That loader has defined its own copy of the class MutantLoader, so a cast would fail.
      loader
          .getClass()
          .getMethod("add", String.class, byte[].class)
          .invoke(loader, name, classFile);
    } catch (InvocationTargetException e) {
      throw new IllegalStateException(e.getCause());
    } catch (ReflectiveOperationException otherLoader) {
      if (defined(name, loader).isPresent()) {
        return; // Maven or an editor has compiled the helper.
      }
      throw new IllegalStateException(
          "only ./lab can run " + name + ". Move it into the package of the class that uses it",
          otherLoader);
    }
  }

  private static String packageOf(String name) {
    return name.substring(0, Math.max(0, name.lastIndexOf('.')));
  }

  /** Returns for each package of the student's classes a lookup that can define them. */
  private static Map<String, MethodHandles.Lookup> packages(Lesson lesson, ClassLoader loader) {
    Map<String, MethodHandles.Lookup> packages = new TreeMap<>();
    try {
      for (StudentPart part : StudentPart.of(lesson)) {
        Class<?> reference = Class.forName(part.solution(), false, loader);
        packages.put(
            reference.getPackageName(),
            MethodHandles.privateLookupIn(reference, MethodHandles.lookup()));
      }
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return packages;
  }

  /**
   * Returns a class if the class loader has defined it. The loader may have done so in spite of a
   * {@link NoClassDefFoundError}: a class is defined if the missing one was only needed for
   * verification, but not if the missing one is its superclass.
   */
  private static Optional<Class<?>> defined(String name, ClassLoader loader) {
    try {
      return Optional.of(Class.forName(name, false, loader));
    } catch (ClassNotFoundException e) {
      return Optional.empty();
    }
  }
}
