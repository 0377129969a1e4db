package io.raftlessons.course.exercise;

import static java.util.Objects.requireNonNull;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.StudentImplementation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Selects the implementation that the tests of a lesson use. */
public final class Implementation {
  private Implementation() {}

  /**
   * Returns the reference's factory for a part of the protocol. With {@code -Draft.impl=mine},
   * returns a factory that creates the student's class (see {@link StudentImplementation}). The
   * student's files are compiled when this factory is first used.
   *
   * @param factory the factory interface, which is nested in the interface of the part. For the
   *     part {@code Election}, the student's class is {@code MyElection}
   */
  public static <F> F of(Class<F> factory, F reference) {
    Class<?> part = factory.getDeclaringClass();
    String type = part.getPackageName() + ".My" + part.getSimpleName();
    try {
      for (Lesson lesson : StudentImplementation.lessons()) {
        if (StudentPart.of(lesson).stream().anyMatch(mine -> mine.type().equals(type))) {
          return factory.cast(
              Proxy.newProxyInstance(
                  factory.getClassLoader(),
                  new Class<?>[] {factory},
                  (proxy, method, arguments) -> {
                    Optional<Class<?>> mine =
                        method.getDeclaringClass() == Object.class
                            ? Optional.empty()
                            : StudentClasses.find(lesson, type, part);
                    return mine.isPresent()
                        ? create(mine.get(), method, arguments)
                        : method.invoke(reference, arguments);
                  }));
        }
      }
      return reference;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Object create(Class<?> type, Method create, @Nullable Object[] arguments)
      throws Throwable {
    try {
      return type.getConstructor(create.getParameterTypes()).newInstance(arguments);
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(
          "your class must keep the constructor of the starter: " + e, e);
    } catch (InvocationTargetException e) {
      throw requireNonNull(e.getCause());
    }
  }
}
