package io.raftlessons.site.bridge;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.objectweb.asm.Type;

/**
 * Finds the static methods that correct a student's call of TeaVM's library, where that library
 * differs from the JDK. The course's own code does not depend on these differences, and stays fast
 * without the checks. Each such method takes the receiver of the call as its first argument.
 */
final class Corrections {
  /** Marks a method that runs in place of the library's method with its name and parameters. */
  @Retention(RetentionPolicy.RUNTIME)
  @interface Replaces {
    /** Returns the topmost class that declares the replaced method. */
    Class<?> value();
  }

  /**
   * Marks a check that runs before some methods of the library, and throws as the JDK would. The
   * check receives the first arguments of a call, and is left out if their types do not fit.
   * Several checks of one call run in the order of their names.
   */
  @Retention(RetentionPolicy.RUNTIME)
  @interface Before {
    /** Returns the classes whose methods are checked. Their subclasses are included. */
    Class<?>[] of();

    /** Returns a regular expression for a method's name, or for its name and its descriptor. */
    String methods();
  }

  private static final List<Method> ALL =
      Stream.of(
              ArrayCorrections.class,
              CollectionCorrections.class,
              LanguageCorrections.class,
              StreamCorrections.class)
          .flatMap(type -> Stream.of(type.getDeclaredMethods()))
          .filter(
              method ->
                  method.getAnnotation(Replaces.class) != null
                      || method.getAnnotation(Before.class) != null)
          .sorted(Comparator.comparing(Method::getName).thenComparing(Method::toString))
          .toList();

  private Corrections() {}

  /** Returns the method that runs in place of a call. */
  static Optional<Method> replacementOf(Call call) {
    return ALL.stream().filter(method -> replaces(method, call)).findFirst();
  }

  /** Returns the checks that run before a call. */
  static List<Method> checksOf(Call call) {
    return ALL.stream().filter(method -> checks(method, call)).toList();
  }

  /** Returns the corrections that apply to none of these calls. */
  static List<Method> unusedBy(List<Call> calls) {
    List<Method> unused = new ArrayList<>(ALL);
    for (Call call : calls) {
      unused.removeIf(method -> replaces(method, call) || checks(method, call));
    }
    return unused;
  }

  private static boolean replaces(Method method, Call call) {
    Replaces replaces = method.getAnnotation(Replaces.class);
    return replaces != null
        && method.getName().equals(call.name())
        && Type.getInternalName(replaces.value()).equals(call.owner())
        && List.of(Type.getArgumentTypes(method)).equals(call.parameters());
  }

  private static boolean checks(Method method, Call call) {
    Before before = method.getAnnotation(Before.class);
    if (before == null || !call.owner().startsWith("java/")) {
      return false;
    }
    Class<?> owner = CallTable.load(call.owner());
    return Stream.of(before.of()).anyMatch(type -> type.isAssignableFrom(owner))
        && (call.name().matches(before.methods()) || call.key().matches(before.methods()))
        && accepts(method.getParameterTypes(), call.parameters());
  }

  private static boolean accepts(Class<?>[] parameters, List<Type> arguments) {
    for (int i = 0; i < parameters.length; i++) {
      if (i == arguments.size() || !accepts(parameters[i], arguments.get(i))) {
        return false;
      }
    }
    return true;
  }

  private static boolean accepts(Class<?> parameter, Type argument) {
    return argument.getSort() < Type.ARRAY
        ? Type.getType(parameter).equals(argument)
        : parameter.isAssignableFrom(CallTable.load(argument.getInternalName()));
  }
}
