package io.raftlessons.docs;

import io.raftlessons.cluster.config.Setting;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.RuleBook;
import io.raftlessons.course.Section;
import io.raftlessons.course.exercise.Assignment;
import io.raftlessons.course.grading.GradedTest;
import io.raftlessons.course.grading.GradedTests;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Generates the tables of pages.
 *
 * <ul>
 *   <li>{@code <!-- table rules LD-4 AE-1..AE-3 -->}: these rules. {@code AE-1..AE-3} stands for
 *       all rules from the first to the last.
 *   <li>{@code <!-- table exercises 1 -->}: the exercises of lesson 1, from {@code
 *       src/exercise/exercises.txt}.
 *   <li>{@code <!-- table points 1 -->}: how many points the exercises of lesson 1 are worth.
 *   <li>{@code <!-- table settings -->}: the settings of the cluster.
 *   <li>{@code <!-- table ports -->}: the settings for the ports of the nodes.
 * </ul>
 */
final class Tables {
  /** Describes the sections of a grade that test all exercises of a lesson together. */
  private static final Map<Section, String> TOGETHER =
      new TreeMap<>(
          Map.of(
              Section.SCENARIOS, "scripted scenarios with several servers",
              Section.SIMULATION, "simulated runs with faults",
              Section.EXPLORATION, "every possible run of a small case"));

  /**
   * Returns the rows of the table.
   *
   * @param page path of the page from the root; links are relative to it
   */
  List<String> generate(Directive directive, Path page) throws IOException {
    String up = "../".repeat(page.getNameCount() - 1);
    return switch (directive.words().get(0)) {
      case "exercises" -> exercises(directive.word(1, "the lesson"), up);
      case "points" -> points(directive.word(1, "the lesson"));
      case "settings" -> settings();
      case "ports" -> ports();
      case "rules" -> rules(directive.words().subList(1, directive.words().size()), up);
      default -> throw new DocsException("no table " + directive.words());
    };
  }

  private static List<String> settings() {
    List<String> rows = new ArrayList<>();
    rows.add("| name and flag | environment variable | default | value | meaning |");
    rows.add("|---|---|---|---|---|");
    for (Setting<?> setting : Settings.ALL) {
      if (setting.name().matches("node[0-9]-.*-port")) {
        continue; // The table of the ports shows these settings.
      }
      rows.add(
          String.format(
              "| %s | `%s` | %s | %s | %s |",
              setting.secret() ? "`" + setting.name() + "` (no flag)" : "`" + setting.flag() + "`",
              setting.variable(),
              setting.defaultValue().isEmpty() ? "" : "`" + setting.defaultValue() + "`",
              setting.type().describe(),
              setting.description()));
    }
    return rows;
  }

  private static List<String> ports() {
    List<String> rows = new ArrayList<>();
    rows.add(
        "| flag for node N | environment variable | node 1 | node 2 | node 3 | nodes 4 to 9 |");
    rows.add("|---|---|---|---|---|---|");
    for (Settings.Listener listener : Settings.Listener.values()) {
      Setting<?> first = Settings.port(1, listener);
      rows.add(
          String.format(
              "| `%s` | `%s` | %s | %s | %s | %s to %s |",
              first.flag().replace("1", "<N>"),
              first.variable().replace("1", "<N>"),
              first.defaultValue(),
              Settings.port(2, listener).defaultValue(),
              Settings.port(3, listener).defaultValue(),
              Settings.port(Settings.FIRST_NODES + 1, listener).defaultValue(),
              Settings.port(Settings.MAX_NODES, listener).defaultValue()));
    }
    return rows;
  }

  private static List<String> rules(List<String> names, String up) {
    List<String> rows = new ArrayList<>(List.of("| id | rule |", "|---|---|"));
    for (String name : names) {
      for (RuleBook.Entry rule : range(name)) {
        rows.add(RuleTable.shortRow(rule, up));
      }
    }
    return rows;
  }

  private static List<RuleBook.Entry> range(String name) {
    List<RuleBook.Entry> all = RuleBook.read().all();
    String[] ends = name.split("\\.\\.");
    int from = indexOf(all, ends[0]);
    int to = indexOf(all, ends[ends.length - 1]);
    if (to < from) {
      throw new DocsException("no rules from " + ends[0] + " to " + ends[1]);
    }
    return all.subList(from, to + 1);
  }

  private static int indexOf(List<RuleBook.Entry> rules, String id) {
    for (int i = 0; i < rules.size(); i++) {
      if (rules.get(i).id().equals(id)) {
        return i;
      }
    }
    throw new DocsException("no rule " + id);
  }

  private static List<String> exercises(String lesson, String up) throws IOException {
    List<String> rows = new ArrayList<>();
    rows.add("| exercise | what | rules | stars | minutes |");
    rows.add("|---|---|---|---|---|");
    for (Assignment exercise : read(lesson)) {
      rows.add(
          String.format(
              "| %s | %s | %s | %s | %s |",
              exercise.id(),
              exercise.title(),
              links(exercise.rules(), up),
              "\u2605".repeat(exercise.stars()),
              exercise.minutes()));
    }
    return rows;
  }

  /** Shows the points. Tests of a single server belong to an exercise, all others to the lesson. */
  private static List<String> points(String lesson) throws IOException {
    Map<String, Integer> worth = new TreeMap<>();
    for (Lesson each : Lesson.all()) {
      if (each.number().equals(lesson)) {
        for (GradedTest test : GradedTests.of(each)) {
          Section section = test.section();
          String key = section == Section.RULES ? test.exercise() : section.name();
          worth.merge(key, test.points(), Integer::sum);
        }
      }
    }
    List<String> rows = new ArrayList<>();
    rows.add("| exercise | what | points | minutes |");
    rows.add("|---|---|---|---|");
    for (Assignment exercise : read(lesson)) {
      rows.add(
          String.format(
              "| %s | %s | %s | %s |",
              exercise.id(),
              exercise.title(),
              worth.getOrDefault(exercise.id(), 0),
              exercise.minutes()));
    }
    for (Map.Entry<Section, String> all : TOGETHER.entrySet()) {
      rows.add(
          String.format(
              Locale.ROOT,
              "| all | %s | %d | |",
              all.getValue(),
              worth.getOrDefault(all.getKey().name(), 0)));
    }
    return rows;
  }

  private static String links(String ids, String up) {
    List<String> links = new ArrayList<>();
    for (String id : ids.split("\\s*,\\s*")) {
      if (RuleBook.read().find(id).isEmpty()) {
        throw new DocsException("no rule " + id);
      }
      links.add(
          "[" + id + "](" + up + "docs/reference/figure2.md#" + id.toLowerCase(Locale.ROOT) + ")");
    }
    return String.join(", ", links);
  }

  private static List<Assignment> read(String lesson) throws IOException {
    List<Assignment> exercises = new ArrayList<>();
    for (Lesson each : Lesson.all()) {
      if (each.number().equals(lesson)) {
        exercises.addAll(Assignment.of(each));
      }
    }
    if (exercises.isEmpty()) {
      throw new DocsException("lesson " + lesson + " has no exercises");
    }
    return exercises;
  }
}
