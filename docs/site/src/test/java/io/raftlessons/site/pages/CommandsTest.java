package io.raftlessons.site.pages;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Lesson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jsoup.Jsoup;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandsTest {
  private static final String FOLD = "(?s)<details class=\"in-clone\">.*?</details>";

  @TempDir Path clone;

  @Test
  void noTextBesideAWorkbenchShowsACommandOutsideItsFolds() throws IOException {
    Path root = Lesson.all().get(0).directory().resolveSibling("");
    List<String> left = new ArrayList<>();
    int buttons = 0;
    List<Markdown> texts = new ArrayList<>();
    for (Lesson lesson : Lesson.all()) {
      texts.addAll(LessonPages.texts(root, lesson));
    }
    for (Workbench workbench : Site.workbenches(Lesson.all())) {
      for (Markdown text : texts) {
        if (!Addresses.of(text.path()).equals(workbench.address())) {
          continue;
        }
        new Commands(workbench).rewrite(text);
        String html = text.article(new Addresses(root), "");
        buttons += html.split("data-command=", -1).length - 1;
        visible(html)
            .lines()
            .filter(line -> line.contains("./lab") || line.contains("./mvnw"))
            .forEach(line -> left.add(text.path() + ": " + line));
      }
    }
    assertThat(left).isEmpty();
    assertThat(buttons).isGreaterThan(40);
  }

  @Test
  void commandInASentenceOrABlockBecomesItsButton() throws IOException {
    String html =
        rewritten(
            """
            ## Your turn
            Use `./lab hint 1.2` first. These commands help:
            ```
            ./lab start 1.2  # adds <it>; --all adds all
            ./lab watch 1.2  # grades again
            ```
            """);
    assertThat(visible(html))
        .isEqualToIgnoringWhitespace(
            "Your turn Use Show a hint first. These buttons help: Add the methods adds &lt;it&gt;");
    assertThat(html).contains("data-command=\"./lab start 1.2\"", "./lab watch 1.2");
  }

  @Test
  void playTakesThePlaceOfARunThatNeedsAClone() throws IOException {
    String html =
        rewritten(
            """
            ## Two-minute run
            Start the demo:
            ```
            ./lab reference ElectionDemoTest
            ```
            Three servers print.

            `./lab trace election` shows more.
            """);
    assertThat(visible(html))
        .containsSubsequence("Play", "Open the diagram shows more.")
        .doesNotContain("Start the demo", "Three servers");
    assertThat(html).contains("./lab reference ElectionDemoTest", "Three servers");
  }

  @Test
  void knownBugKeepsItsOutputAndTheSentencesBeforeItsCommand() throws IOException {
    String html =
        rewritten(
            """
            ## What breaks today
            ```console
            $ ./lab bug E10
            RED a test
            ```
            Two servers lead. The command `./lab bug E10` runs
            the tests.
            """);
    assertThat(visible(html))
        .isEqualToIgnoringWhitespace(
            "What breaks today RED a test Our tests print this with bug E10. Two servers lead.");
  }

  @Test
  void commandInAFoldedAnswerDoesNotHideTheProblems() throws IOException {
    String html =
        rewritten(
            """
            ## Problems
            Who leads?

            <details><summary>Answer</summary>

            Run `./lab reference ElectionDemoTest`.

            Then use `./lab hint 1.2`.

            </details>

            Who votes?
            """);
    assertThat(Jsoup.parse(html).select("article > p").eachText())
        .containsExactly("Who leads?", "Who votes?");
    assertThat(visible(html)).contains("Then use Show a hint").doesNotContain("./lab");
  }

  private String rewritten(String markdown) throws IOException {
    Files.writeString(clone.resolve("text.md"), markdown);
    Markdown text = new Markdown(clone, "text.md");
    new Commands(Workbench.of(Lesson.all().get(0))).rewrite(text);
    return text.article(new Addresses(clone), "");
  }

  /** Returns the text that a reader sees while all folds are closed. */
  private static String visible(String html) {
    return html.replaceAll(FOLD, "").replaceAll("<[^>]*>", "");
  }
}
