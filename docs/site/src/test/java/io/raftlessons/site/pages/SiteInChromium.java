package io.raftlessons.site.pages;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import io.raftlessons.browser.Chromium;
import io.raftlessons.course.Chapter;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.site.javascript.SiteFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;

/** Gives each test a new window for the built site on the disk, and the actions of a student. */
abstract class SiteInChromium {
  static final String ELECTION = Addresses.of(Chapter.ELECTION.path());
  static final String EMPTY_PAGE = emptyPage(RaftLesson.FIGURE_2);

  /** Selects every element that tells the student about a failure. */
  static final String FAILURES = ".verdict.bad, .story, tr.failed, [data-state=failed]";

  /** Ten times what the slowest test takes on an idle machine, because .ci/run keeps it busy. */
  private static final double TIMEOUT_MILLIS = 240_000;

  @AutoClose static Chromium chromium;

  /** Errors of scripts, violations of the security policy, and requests to other hosts. */
  final List<String> problems = new ArrayList<>();

  BrowserContext context;
  Page page;

  @BeforeAll
  static void startBrowser() {
    assertThat(SiteFiles.SITE.resolve("programs/raft.js"))
        .as("Build the site first: ./mvnw -q -Psite test")
        .exists();
    PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MILLIS);
    chromium = Chromium.start();
  }

  @BeforeEach
  void openWindow() {
    context = chromium.newContext(ColorScheme.LIGHT, 1440, 900);
    context.setDefaultTimeout(TIMEOUT_MILLIS);
    context.onWebError(error -> problems.add(error.error()));
    context.onConsoleMessage(
        message -> {
          if (message.type().equals("error")) {
            problems.add(message.text());
          }
        });
    context.onRequest(
        request -> {
          if (!request.url().matches("(?s)(file|blob|data):.*")) {
            problems.add("request to " + request.url());
          }
        });
    page = context.newPage();
  }

  @AfterEach
  void closeWindowAndAssertNoProblems() {
    context.close();
    assertThat(problems).isEmpty();
  }

  void assertVerdictLeadsToChapterAfter(Chapter chapter) {
    Chapter next = chapter.next().orElseThrow();
    click("Next: chapter " + next.number());
    assertShows(next);
  }

  void assertShows(Chapter chapter) {
    assertThat(page.locator("h1:visible"))
        .hasText(Pattern.compile("^" + chapter.number() + "\\. "));
  }

  static String emptyPage(RaftLesson lesson) {
    return Addresses.of(Addresses.emptyPage(lesson));
  }

  static String replaced(String text, String right, String wrong) {
    assertThat(text).containsOnlyOnce(right);
    return text.replace(right, wrong);
  }

  static void open(Page tab, String address) {
    tab.navigate(SiteFiles.SITE.toAbsolutePath().toUri() + address);
  }

  /** Clicks the first visible control with this text. */
  void click(String label) {
    follow(":is(a, button, summary):visible:text-is('" + label + "')");
  }

  /**
   * Clicks the first match, and waits for the page that the click may open. A page that is still
   * loading lacks its style sheet and the actions of its buttons.
   */
  void follow(String selector) {
    page.locator(selector).first().click();
    page.waitForLoadState();
  }

  /** Replaces the text of the editor, as pasting does. */
  void write(String text) {
    page.click("#editor");
    page.keyboard().press("Control+a");
    page.keyboard().insertText(text);
  }

  void append(String text) {
    page.click("#editor");
    page.keyboard().press("Control+End");
    page.keyboard().insertText(text);
  }

  String editorText() {
    return (String) page.evaluate("workbench.editor.view.getValue()");
  }

  Locator verdict() {
    return page.locator("#panel-result:not(.outdated) .verdict");
  }

  /** Returns the states in the headings of the chapter that the reader sees. */
  Locator stepMarks() {
    return page.locator("article:visible .step-state");
  }
}
