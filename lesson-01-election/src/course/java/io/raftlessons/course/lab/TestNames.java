package io.raftlessons.course.lab;

import io.raftlessons.course.exercise.OwnTest;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects tests as Maven's option {@code -Dtest} does: {@code Class}, {@code Class#one+other}, with
 * {@code *} for any letters and {@code !} for an exception. A name may also be {@code method},
 * {@code Class.method}, or the path of a file.
 */
record TestNames(List<Name> names) {
  static final TestNames ALL = of("*");

  /** One name. The patterns match a class with its package, and a method. */
  record Name(boolean excludes, Pattern type, Pattern method, boolean hasType) {
    static Name of(String text) {
      String name =
          text.replaceAll("^!|\\.java(?=#|$)|\\(\\)$", "")
              .replaceFirst(".*\\bjava[/\\\\]|\\*\\*/", "")
              .replaceAll("[/\\\\$]", ".")
              .replaceFirst("(^|\\.|::)(\\p{Ll}[\\w*]*)$", "#$2");
      String[] parts = name.split("#", 2);
      String type = parts[0].isEmpty() ? "*" : parts[0];
      return new Name(
          text.startsWith("!"),
          Pattern.compile("(.*\\.)?" + glob(type) + "(\\.\\p{Lu}.*)?"),
          Pattern.compile(glob(parts.length == 2 && !parts[1].isEmpty() ? parts[1] : "*")),
          !parts[0].isEmpty());
    }

    private static String glob(String alternatives) {
      return Stream.of(alternatives.split("\\+", -1))
          .map(each -> Pattern.quote(each).replace("*", "\\E.*\\Q").replace("?", "\\E.\\Q"))
          .collect(Collectors.joining("|", "(", ")"));
    }

    boolean matchesClass(String className) {
      return type.matcher(className.replace('$', '.')).matches();
    }

    boolean matches(String className, String methodName) {
      return matchesClass(className) && method.matcher(methodName).matches();
    }
  }

  /** Reads names that are separated by commas. */
  static TestNames of(String text) {
    return new TestNames(split(text).stream().map(Name::of).toList());
  }

  static List<String> split(String text) {
    return Stream.of(text.split(",")).map(String::strip).filter(name -> !name.isEmpty()).toList();
  }

  boolean selects(String className, String method) {
    List<Name> matching = names.stream().filter(name -> name.matches(className, method)).toList();
    return !matching.isEmpty() && matching.stream().noneMatch(Name::excludes);
  }

  boolean maySelectIn(String className) {
    return names.stream().anyMatch(name -> !name.excludes() && name.matchesClass(className));
  }

  /** Returns whether a name means a student's file. The file need not compile. */
  boolean maySelectIn(OwnTest test) {
    List<Name> matching = names.stream().filter(name -> means(name, test)).toList();
    return matching.stream().anyMatch(name -> !name.excludes())
        && matching.stream()
            .noneMatch(name -> name.excludes() && name.method().matcher("").matches());
  }

  private static boolean means(Name name, OwnTest test) {
    return name.hasType()
        ? test.typeNames().stream().anyMatch(name::matchesClass)
        : test.methodNames().stream().anyMatch(name.method().asMatchPredicate());
  }
}
