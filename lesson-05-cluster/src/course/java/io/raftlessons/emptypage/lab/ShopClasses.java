package io.raftlessons.emptypage.lab;

import io.raftlessons.course.UsageException;
import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.testrun.TestTimeLimit;
import io.raftlessons.emptypage.check.LoopTurns;
import io.raftlessons.project.Shop;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The compiled classes of the student's ticket shop, with a {@link LoopLimit}. */
final class ShopClasses {
  static final String MY_SHOP = OwnClass.PROJECT_PACKAGE + ".MyShop";

  private static final Pattern CLOCK =
      Pattern.compile(
          "java\\.(lang\\.System\\.(nanoTime|currentTimeMillis)|time\\.(\\w+\\.now|Clock\\.system))");
  private static final Pattern THREAD =
      Pattern.compile(
          "java\\.(lang\\.Thread\\.(start|sleep)|util\\.Timer\\b|util\\.concurrent\\.(Executors|\\w*PoolExecutor"
              + "|Completable\\w+\\.(\\w+Async|orTimeout|completeOnTimeout|delayedExecutor)))");

  private final Map<String, byte[]> classes = new TreeMap<>();

  /**
   * Prepares the class files, which are given by their names.
   *
   * @throws UsageException if the main class, its interface or its constructor is missing
   */
  ShopClasses(Map<String, byte[]> compiled) {
    Class<?> type = OwnClass.load(compiled, MY_SHOP);
    boolean hasConstructor =
        Stream.of(type.getConstructors()).anyMatch(each -> each.getParameterCount() == 0);
    if (!Shop.class.isAssignableFrom(type)
        || !Modifier.isPublic(type.getModifiers())
        || !hasConstructor) {
      throw new UsageException(
          "MyShop must be public, implement Shop, and have a public constructor without parameters");
    }
    // The added calls would hide the variables of a method's first line from a debugger.
    compiled.forEach(
        (name, file) ->
            classes.put(name, TestTimeLimit.isDebugged() ? file : LoopLimit.addTo(file)));
    LoopTurns.beginClass();
  }

  /** Returns a line for each kind of call that the simulation cannot control. */
  List<String> warnings() {
    return UnrepeatableCalls.in((file, call) -> adviceFor(call), classes.values());
  }

  private static Optional<String> adviceFor(String call) {
    if (CLOCK.matcher(call).lookingAt()) {
      return Optional.of("The system clock does not follow the simulated time.");
    }
    return THREAD.matcher(call).lookingAt()
        ? Optional.of(
            "Other threads do not take part in the simulation, and their answers are lost.")
        : Optional.empty();
  }

  /** Loads the classes with new static fields, and returns the constructor of the shop. */
  Supplier<Shop> load() {
    Class<?> type = OwnClass.load(classes, MY_SHOP);
    return () -> {
      try {
        return (Shop) OwnClass.construct(type);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    };
  }
}
