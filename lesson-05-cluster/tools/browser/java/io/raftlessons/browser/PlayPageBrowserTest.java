package io.raftlessons.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.SelectOption;
import io.raftlessons.course.play.LessonPlay;
import io.raftlessons.course.play.PlayCommand;
import io.raftlessons.course.play.PlayServer;
import io.raftlessons.replication.script.ReplicationPlay;
import io.raftlessons.script.ElectionPlay;
import io.raftlessons.script.ScriptSuite;
import io.raftlessons.sim.BrokenParts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the page of {@code ./lab play} in Chromium. */
@Tag("slow")
class PlayPageBrowserTest {
  private static final int MAX_CLICKS = 30;

  private static Chromium chromium;

  private final List<String> complaints = new ArrayList<>();
  private @Nullable PlayServer server;
  private BrowserContext context;
  private Page page;

  @BeforeAll
  static void start() {
    chromium = Chromium.start();
  }

  @AfterAll
  static void stop() {
    chromium.close();
  }

  private void open(LessonPlay lesson, String name, ColorScheme scheme, int width, int height)
      throws IOException {
    server = PlayCommand.start(lesson, name, 0);
    open(server.get(), scheme, width, height);
  }

  private void open(String url, ColorScheme scheme, int width, int height) {
    context = chromium.newContext(scheme, width, height);
    page = context.newPage();
    page.onConsoleMessage(message -> complaints.add(message.type() + ": " + message.text()));
    page.onPageError(complaints::add);
    String address = url.replaceFirst("\\?.*", "");
    page.onRequest(
        request -> {
          if (!request.url().startsWith(address) && !request.url().startsWith("data:")) {
            complaints.add("the page requests " + request.url());
          }
        });
    page.navigate(url);
    page.waitForSelector(".card");
  }

  @AfterEach
  void assertNoComplaints() {
    context.close();
    if (server != null) {
      server.close();
    }
    assertThat(complaints).isEmpty();
  }

  private void picture(String name) {
    page.screenshot(
        new Page.ScreenshotOptions()
            .setPath(Path.of("target", "screenshots", "play-" + name + ".png"))
            .setFullPage(true));
  }

  /** Waits until the page shows the result of this many steps. */
  private void awaitStep(int done, int all) {
    page.evaluate("() => queue"); // a promise, which is kept when the page has shown the result
    assertThat(page.locator("#where")).hasText(done + " / " + all);
  }

  @Test
  void firstSceneCanBePlayedWithTheKeyboardAlone() throws IOException {
    open(new ElectionPlay(), "", ColorScheme.LIGHT, 1280, 800);
    assertThat(page.locator("#guide")).containsText("Your turn (1 of 8)");
    page.keyboard().press("n");
    int steps = 0;
    while (!page.textContent("#guide").contains("The end")) {
      assertThat(steps).isLessThan(MAX_CLICKS);
      page.keyboard().press("Enter");
      steps++;
      awaitStep(steps, steps);
    }
    picture("scene");
    assertThat(page.locator("#card-n1")).containsText("follows n2");
  }

  @Test
  void undoRedoAndReloadShowTheSameStep() throws IOException {
    open(new ElectionPlay(), "split-vote", ColorScheme.LIGHT, 1280, 800);
    awaitStep(10, 10);
    String leader = page.textContent("#card-b");
    assertThat(leader).contains("leader");
    page.keyboard().press("u");
    awaitStep(9, 10);
    page.reload();
    awaitStep(9, 10);
    page.keyboard().press("r");
    awaitStep(10, 10);
    assertThat(page.textContent("#card-b")).isEqualTo(leader);
    page.keyboard().press("u");
    awaitStep(9, 10);
    page.click("#card-c [data-command='crash c']"); // continues in another way
    awaitStep(10, 10);
    assertThat(page.locator("#card-c")).containsText("is down");
    page.click("#copy");
    assertThat(page.inputValue("#text")).contains("\ncrash c\n----\n");
  }

  @Test
  void addressLeadsBackToTheSameRandomPlay() throws IOException {
    open(new ElectionPlay(), "split-vote", ColorScheme.LIGHT, 1280, 800);
    page.fill("#seed", "7");
    page.keyboard().press("Enter");
    awaitStep(0, 78);
    assertThat(page).hasURL(Pattern.compile("#seed=7&lesson=1$"));
    page.click("#ahead");
    page.keyboard().press("Enter");
    awaitStep(2, 78);
    String servers = page.textContent("#cards");
    String link = page.url();
    page.selectOption("#size", "5"); // starts another play
    awaitStep(0, 0);
    assertThat(page.locator(".card")).hasCount(5);
    page.navigate(link);
    awaitStep(0, 78);
    page.keyboard().press("r");
    page.keyboard().press("r");
    awaitStep(2, 78);
    assertThat(page.textContent("#cards")).isEqualTo(servers);
  }

  @Test
  void brokenRuleIsNamedAndCanBeUndone() throws IOException {
    open(new ElectionPlay(BrokenParts.ALONE), "", ColorScheme.DARK, 1280, 800);
    page.click("[data-command='timeout n1']");
    awaitStep(1, 1);
    page.click("[data-command='timeout n2']");
    assertThat(page.locator("#alarm")).containsText("term 1 has two leaders: n1 and n2");
    assertThat(page.locator("#alarm"))
        .containsText("ElectionSafety: A term has at most one leader.");
    assertThat(page.locator("#cards [data-command]")).hasCount(0);
    assertThat(page.locator("html")).hasAttribute("data-theme", "dark");
    picture("broken-rule");
    page.click("#undo");
    awaitStep(1, 2);
    assertThat(page.locator("#alarm")).isEmpty();
  }

  /** The committed page contains the servers, so it needs no other file and no network. */
  @Test
  void visitorWithNothingButThePageFindsABug() {
    String address = ScriptSuite.root().resolve("docs/play.html").toUri().toString();
    open(address, ColorScheme.DARK, 360, 740);
    assertThat(page.locator("#guide")).containsText("Your turn (1 of 8)");
    page.click(".next");
    awaitStep(1, 1);
    page.selectOption("#plays", new SelectOption().setLabel("Free play"));
    page.selectOption("#bug", "E10");
    page.click("#solve");
    awaitStep(0, 2);
    page.click(".next");
    awaitStep(1, 2);
    page.click(".next");
    assertThat(page.locator("#alarm")).containsText("term 1 has two leaders: n1 and n2");
    picture("from-disk");
    assertThat(page.innerText("body")).doesNotContain("./lab");
    page.navigate(address + "#seed=3&lesson=1&bug=E10");
    assertThat(page.locator("#guide")).containsText("Random play 3");
    assertThat(page.locator("#alarm")).containsText("ElectionSafety");
  }

  @Test
  void pageFitsOnAPhoneAndShowsWrongCommandsAsText() throws IOException {
    open(new ReplicationPlay(), "", ColorScheme.LIGHT, 360, 740);
    page.click("[data-command='propose n1 x1']");
    awaitStep(1, 1);
    assertThat(page.locator("#logs td.e")).hasCount(4);
    assertThat(page.evaluate("() => document.documentElement.scrollWidth <= innerWidth"))
        .isEqualTo(true);
    picture("phone");
    page.click("#help");
    page.fill("#command", "<b>go</b> home");
    page.keyboard().press("Enter");
    assertThat(page.locator("#news"))
        .containsText(Pattern.compile("^\"<b>go</b> home\" is not possible: unknown command"));
  }
}
