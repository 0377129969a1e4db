package io.raftlessons.site.api;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The parsed rules of {@code student-api.txt}. The comments in that file explain its format. */
final class ApiRules {
  private static final String FILE = "student-api.txt";

  /** A line that begins with {@code only} or {@code without}. */
  private record Filter(boolean only, Pattern owner, Pattern members) {
    boolean refuses(String type, String name, String descriptor) {
      return owner.matcher(type).matches()
          && only
              != (members.matcher(name).matches() || members.matcher(name + descriptor).matches());
    }
  }

  private final Set<String> classes = new TreeSet<>();
  private final Set<String> parents = new TreeSet<>();
  private final Set<String> annotations = new TreeSet<>();
  private final List<Filter> filters = new ArrayList<>();

  ApiRules() {
    try (InputStream file = Objects.requireNonNull(ApiRules.class.getResourceAsStream(FILE))) {
      new String(file.readAllBytes(), StandardCharsets.UTF_8)
          .replaceAll("\\R +", " ")
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .forEach(line -> add(List.of(line.split(" +"))));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    classes.addAll(parents);
  }

  private void add(List<String> words) {
    String keyword = words.get(0);
    String subject = words.get(1);
    List<String> rest = words.subList(2, words.size());
    List<String> names = rest.stream().map(name -> subject.replace('.', '/') + "/" + name).toList();
    switch (keyword) {
      case "offer" -> classes.addAll(names);
      case "parent" -> parents.addAll(names);
      case "annotation" -> annotations.addAll(names);
      case "only", "without" ->
          filters.add(
              new Filter(
                  keyword.equals("only"),
                  Pattern.compile(subject),
                  Pattern.compile(String.join("|", rest))));
      default -> throw new IllegalStateException(FILE + " has the unknown keyword " + keyword);
    }
  }

  Set<String> classes() {
    return classes;
  }

  Set<String> parents() {
    return parents;
  }

  Set<String> annotations() {
    return annotations;
  }

  /** Returns whether the rules allow a member. The owner is an internal name. */
  boolean allows(String owner, String name, String descriptor) {
    String type = owner.replace('/', '.');
    return filters.stream().noneMatch(filter -> filter.refuses(type, name, descriptor));
  }
}
