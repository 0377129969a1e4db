package io.raftlessons.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.GeneratedFile;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.RuleBook;
import io.raftlessons.script.ScriptSuite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Generates {@code docs/reference/figure2.md}: all rules with links to their code, tests and bugs.
 */
class Figure2PageTest {
  private static final String INTRODUCTION =
      """
      # From the paper to the code

      This page lists the rules of Raft. They are every line of the paper's Figure 2 and Figure 13, the
      thesis's rules for membership changes, and rules that no text states but every implementation needs.
      Each rule has an id, which scores and traces mention. Its row links to the code that implements the
      rule, to tests that check it, and to known bugs that break it.
      `./lab zoo E01` puts one of these bugs into the code and shows that its tests fail.

      The column "source" names sections of the extended version of the paper, or of the thesis where it
      says so. "class" marks a rule that no text states but that implementations have got wrong.

      This page is generated from `rules.txt` in lesson 1's `src/course/resources`. The format is described
      in `io.raftlessons.course.RuleBook`. This command updates the page:

      ```
      .ci/regenerate pages
      ```
      """;

  private static final Pattern RULES = annotation("Rule");
  private static final Pattern BUGS = annotation("Bugs");

  private final RuleBook book = RuleBook.read();

  @Test
  void figure2PageMatchesTheRuleBook() throws IOException {
    Path page = ScriptSuite.root().resolve("docs/reference/figure2.md");
    String fresh = markdown();
    GeneratedFile.assertUpToDate(page, fresh);
  }

  /** If a bug breaks no rule, either it is no bug or the rule is missing. */
  @Test
  void everyBugBreaksARule() throws IOException {
    assertThat(new RuleTable(ScriptSuite.root()).bugsWithoutRule(book)).isEmpty();
  }

  @Test
  void everyGradedTestNamesRulesThatItsBugsBreak() throws IOException {
    List<String> problems = new ArrayList<>();
    for (Lesson lesson : Lesson.all()) {
      for (Path file : lesson.javaFiles()) {
        problems.addAll(problems(String.valueOf(file.getFileName()), Files.readString(file)));
      }
    }
    assertThat(problems).isEmpty();
  }

  @Test
  void everyExerciseNamesExistingRules() throws IOException {
    List<String> unknown = new ArrayList<>();
    for (Lesson lesson : Lesson.all()) {
      Path file = lesson.directory().resolve("src/exercise/exercises.txt");
      for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
        if (line.startsWith("rules: ")) {
          Stream.of(line.substring(7).split("\\s*,\\s*"))
              .filter(id -> book.find(id).isEmpty())
              .forEach(id -> unknown.add(lesson.name() + ": " + id));
        }
      }
    }
    assertThat(unknown).isEmpty();
  }

  @Test
  void gradedTestWhoseBugsBreakOtherRulesIsReported() {
    String at = "@"; // Written apart, so that no search for graded tests finds this file.
    String tests =
        String.join(
            "\n",
            at + "Rule(\"RV-2\")",
            at + "Bugs({\"R07\", \"E10\"})",
            "void right() {}",
            "",
            at + "Rule({\"AE-1\",",
            "  \"AE-2\"})",
            at + "Bugs(\"R07\")",
            "void wrong() {}",
            "",
            at + "Rule(value = \"X-1\")",
            "void unknown() {}");
    assertThat(problems("A.java", tests))
        .containsExactly(
            "A.java: [R07] breaks none of [AE-1, AE-2]", "A.java: there is no rule X-1");
  }

  /** Checks each graded test. No empty line may separate the annotations of one test. */
  private List<String> problems(String file, String source) {
    List<String> problems = new ArrayList<>();
    for (String paragraph : source.split("\n\\s*\n")) {
      List<String> rules = values(RULES, paragraph);
      List<String> bugs = values(BUGS, paragraph);
      List<String> broken = new ArrayList<>();
      for (String id : rules) {
        book.find(id)
            .ifPresentOrElse(
                rule -> broken.addAll(rule.bugs()),
                () -> problems.add(file + ": there is no rule " + id));
      }
      bugs.removeIf(
          bug ->
              bug.startsWith(
                  "T-")); // Bugs T-... each change one cell of the term rule, and break many rules.
      if (!broken.isEmpty() && !bugs.isEmpty() && bugs.stream().noneMatch(broken::contains)) {
        problems.add(file + ": " + bugs + " breaks none of " + rules);
      }
    }
    return problems;
  }

  private static Pattern annotation(String name) {
    return Pattern.compile(
        "@" + name + "\\(\\s*(?:value\\s*=\\s*)?(\\{[^}]*}|\"[^\"]*\")", Pattern.DOTALL);
  }

  private static List<String> values(Pattern annotation, String source) {
    List<String> values = new ArrayList<>();
    Matcher found = annotation.matcher(source);
    while (found.find()) {
      Matcher value = Pattern.compile("\"([^\"]*)\"").matcher(found.group(1));
      while (value.find()) {
        values.add(value.group(1));
      }
    }
    return values;
  }

  private String markdown() throws IOException {
    RuleTable table = new RuleTable(ScriptSuite.root());
    StringBuilder page = new StringBuilder(INTRODUCTION);
    String chapter = "";
    for (RuleBook.Entry rule : book.all()) {
      if (!rule.chapter().equals(chapter)) {
        chapter = rule.chapter();
        page.append("\n## ").append(chapter).append("\n\n").append(RuleTable.HEAD).append('\n');
      }
      page.append(table.row(rule, "../../")).append('\n');
    }
    return page.toString();
  }
}
