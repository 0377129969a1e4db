package io.raftlessons.course;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The rules of Raft in the words of this project. The rules include every line of Figure 2 and
 * Figure 13 of the paper, the rules of the thesis about membership, and rules that are in no
 * figure.
 *
 * <p>The file {@code rules.txt} contains the rules. Each rule starts with a line {@code ID
 * section}. The indented lines below it contain a sentence, followed by {@code code: file#member},
 * {@code test: package.Class#method} and {@code bugs: ID, ID}. A line {@code == title} begins a
 * chapter.
 *
 * <p>The line {@code protects: data} marks a rule if a server that breaks it can lose an
 * acknowledged write, make servers disagree about committed entries, or answer a read with stale
 * data. Rules that only keep the group available do not have this line.
 */
public final class RuleBook {
  /**
   * A rule.
   *
   * @param id the id, such as {@code RV-2}, which never changes
   * @param section the section of the paper, or of the thesis if the text says so
   * @param sentence the text of the rule
   * @param protectsData whether a server that breaks the rule can lose data or make it wrong
   * @param code the places that implement the rule, as {@code package/Class#member} or {@code
   *     package/Class} below {@code io.raftlessons}
   * @param tests the tests that check the rule, in addition to those that its bugs name
   * @param bugs the ids of the bugs that break the rule
   */
  public record Entry(
      String id,
      String chapter,
      String section,
      String sentence,
      boolean protectsData,
      List<String> code,
      List<String> tests,
      List<String> bugs) {
    public Entry {
      code = List.copyOf(code);
      tests = List.copyOf(tests);
      bugs = List.copyOf(bugs);
    }
  }

  private static final Pattern HEAD = Pattern.compile("([A-Z]{2,3}-\\d+)  (\\S.*)");
  private static final Pattern LINE =
      Pattern.compile("    (?:(protects|code|test|bugs): )?(\\S.*)");

  private final Map<String, Entry> entries = new LinkedHashMap<>();

  private RuleBook() {}

  /** Returns the rules of this project. */
  public static RuleBook read() {
    try (InputStream in = RuleBook.class.getResourceAsStream("rules.txt")) {
      if (in == null) {
        throw new IllegalStateException("rules.txt is not on the class path");
      }
      return parse(
          new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8)).lines().toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static RuleBook parse(List<String> lines) {
    RuleBook book = new RuleBook();
    String chapter = "";
    Builder rule = null;
    for (String line : lines) {
      Matcher head = HEAD.matcher(line);
      Matcher more = LINE.matcher(line);
      if (line.startsWith("== ")) {
        chapter = line.substring(3);
      } else if (head.matches()) {
        book.add(rule);
        rule = new Builder(head.group(1), chapter, head.group(2));
      } else if (rule != null && more.matches()) {
        rule.add(more.group(1), more.group(2));
      } else if (!line.isBlank()) {
        throw new IllegalArgumentException("rules.txt: unexpected line: " + line);
      }
    }
    book.add(rule);
    return book;
  }

  private void add(@Nullable Builder rule) {
    if (rule != null && entries.put(rule.id, rule.entry()) != null) {
      throw new IllegalArgumentException("rules.txt: " + rule.id + " appears twice");
    }
  }

  /** Returns all rules in the order of the file. */
  public List<Entry> all() {
    return List.copyOf(entries.values());
  }

  /** Returns the rule with this id; empty if there is none. */
  public Optional<Entry> find(String id) {
    return Optional.ofNullable(entries.get(id));
  }

  private static final class Builder {
    final String id;
    private final String chapter;
    private final String section;
    private final List<String> sentence = new ArrayList<>();
    private boolean protectsData;
    private final List<String> code = new ArrayList<>();
    private final List<String> tests = new ArrayList<>();
    private final List<String> bugs = new ArrayList<>();

    Builder(String id, String chapter, String section) {
      this.id = id;
      this.chapter = chapter;
      this.section = section;
    }

    void add(@Nullable String key, String value) {
      if (key == null) {
        sentence.add(value);
      } else {
        switch (key) {
          case "protects" -> protectsData = isData(value);
          case "code" -> code.add(value);
          case "test" -> tests.add(value);
          default -> bugs.addAll(List.of(value.split("\\s*,\\s*")));
        }
      }
    }

    private boolean isData(String value) {
      if (!value.equals("data")) {
        throw new IllegalArgumentException(
            "rules.txt: " + id + " protects '" + value + "' instead of 'data'");
      }
      return true;
    }

    Entry entry() {
      if (sentence.isEmpty() || code.isEmpty() || (tests.isEmpty() && bugs.isEmpty())) {
        throw new IllegalArgumentException(
            "rules.txt: " + id + " needs a sentence, a line 'code:', and a test or a bug");
      }
      return new Entry(
          id, chapter, section, String.join(" ", sentence), protectsData, code, tests, bugs);
    }
  }
}
