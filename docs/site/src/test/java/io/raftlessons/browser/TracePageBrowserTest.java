package io.raftlessons.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.raftlessons.course.trace.LessonTraces;
import io.raftlessons.course.trace.RunDescription;
import io.raftlessons.course.trace.SimTraces;
import io.raftlessons.course.trace.TracePage;
import io.raftlessons.election.ReferenceElection;
import io.raftlessons.membership.script.MembershipTraces;
import io.raftlessons.replication.ReferenceReads;
import io.raftlessons.replication.ReferenceReplication;
import io.raftlessons.replication.Replication;
import io.raftlessons.replication.script.ReplicationTraces;
import io.raftlessons.replication.sim.ReplicationScenario;
import io.raftlessons.script.ElectionTraces;
import io.raftlessons.script.ScriptSuite;
import io.raftlessons.sim.BrokenParts;
import io.raftlessons.sim.SimBatch;
import io.raftlessons.snapshots.SnapshotTraces;
import io.raftlessons.wire.Envelope.BodyCase;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the trace page in Chromium. The tests open the page from a file, without a web server. */
@Tag("slow")
@Tag("release")
class TracePageBrowserTest {
  /** Returns the texts of a diagram that an arrow may cross, or that end outside the diagram. */
  private static final String UNREADABLE_TEXTS =
      """
      svg => {
        const boxes = selector => [...svg.querySelectorAll(selector)].map(e => ({text: e.textContent, box: e.getBBox()}));
        const overlap = (a, b) => a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;
        const arrows = boxes('.msg');
        if (!arrows.length) throw new Error('the diagram has no arrow');
        return boxes('text')
            .filter(({text, box}) => text !== '⚡' && (box.x + box.width > svg.width.baseVal.value || arrows.some(arrow => overlap(arrow.box, box))))
            .map(({text}) => text);
      }""";

  @AutoClose private static Chromium chromium;

  private final List<String> complaints = new ArrayList<>();
  private BrowserContext context;
  private Page page;

  @BeforeAll
  static void start() {
    chromium = Chromium.start();
  }

  @BeforeEach
  void openContext() {
    open(ColorScheme.LIGHT, 1500, 900);
  }

  private void open(ColorScheme scheme, int width, int height) {
    context = chromium.newContext(scheme, width, height);
    page = context.newPage();
    page.onConsoleMessage(message -> complaints.add(message.type() + ": " + message.text()));
    page.onPageError(complaints::add);
    page.onRequest(
        request -> {
          if (!request.url().startsWith("file:") && !request.url().startsWith("data:")) {
            complaints.add("the page requests " + request.url());
          }
        });
  }

  @AfterEach
  void assertNoComplaints() {
    context.close();
    assertThat(complaints).isEmpty();
  }

  private static Path written(LessonTraces traces, String name, String of) throws IOException {
    LessonTraces.Shown shown = traces.scenario(of);
    return TracePage.write(
        shown.recording(), RunDescription.ofScenario(name, traces.lesson(), shown));
  }

  private void show(Path file, String fragment) {
    page.navigate(file.toUri() + fragment);
  }

  private void picture(String name) {
    page.screenshot(
        new Page.ScreenshotOptions().setPath(Path.of("target", "screenshots", name + ".png")));
  }

  private String where() {
    return page.textContent("#where");
  }

  private static Path failing() {
    Replication.Factory tooEarly =
        (config, bounds, log, electorate, gate, clock) ->
            BrokenParts.changed(
                Replication.class,
                new ReferenceReplication(config, bounds, log, electorate, gate, clock),
                step -> BrokenParts.sendingNow(step, BodyCase.APPEND_ENTRIES_REPLY));
    SimBatch batch =
        new SimBatch(
            new ReplicationScenario(ReferenceElection::new, tooEarly, ReferenceReads::new),
            "./mvnw -Dsim.seed=%d",
            line -> {},
            failed -> SimTraces.keep("lesson-02-replication", "EarlyReplyTest", failed));
    AssertionError failure =
        catchThrowableOfType(AssertionError.class, () -> batch.run(6, 1, 0, System::nanoTime));
    String line =
        String.valueOf(failure.getMessage())
            .lines()
            .filter(text -> text.startsWith("trace: "))
            .findFirst()
            .orElseThrow();
    return Path.of(line.substring("trace: ".length(), line.indexOf('#')));
  }

  @Test
  void traceOfAFailedRunOpensAtTheViolation() {
    show(failing(), "");
    assertThat(page.textContent("h1")).matches("✗ n\\d acknowledged entry \\d+ .*");
    assertThat(page.textContent("#verdict p")).startsWith("breaks the rule DurableBeforePromised");
    assertThat(page.textContent("#right")).contains("DurableBeforePromised");
    assertThat(page.locator("#win .badrow").count()).isEqualTo(1);
    assertThat(page.textContent("#repro")).startsWith("./mvnw -Dsim.seed=6");
    String violation = where();
    page.keyboard().press("Home");
    assertThat(where()).startsWith("#0 of ");
    page.keyboard().press("v");
    assertThat(where()).isEqualTo(violation);
    picture("failure");
    page.click("#copy");
    page.waitForFunction("$('copy').textContent !== 'Copy'"); // the clipboard answers later
    assertThat(page.textContent("#copy")).isIn("Copied", "Press Ctrl+C");
    page.keyboard().press("c");
    assertThat(page.getAttribute("#past", "aria-pressed")).isEqualTo("true");
    int past = Integer.parseInt(page.textContent("#count").split(" ")[0]);
    page.keyboard().press("c");
    picture("failure-past");
    assertThat(past).isPositive();
  }

  @Test
  void keyboardShortcutsNavigateAndFilterTheTrace() throws IOException {
    show(written(new ElectionTraces(), "election", "election"), "");
    picture("election");
    String first = where();
    page.keyboard().press("ArrowDown");
    assertThat(where()).isNotEqualTo(first);
    assertThat(page.textContent("#live")).startsWith("Event ");
    page.keyboard().press("k");
    assertThat(where()).isEqualTo(first);
    page.keyboard().press("/");
    page.keyboard().type("type:RequestVoteReply");
    assertThat(page.textContent("#count")).contains(" of ");
    assertThat(page.locator("#win .hit").count()).isBetween(1, 6);
    int filtered = page.locator("#win .hit").count();
    page.keyboard().press("Escape");
    assertThat(page.locator("#win .hit").count()).isGreaterThan(filtered);
    page.evaluate("location.hash = '#22'");
    page.waitForFunction("document.getElementById('where').textContent.startsWith('#22 ')");
    assertThat(page.textContent("#left")).contains("★ leader");
    page.keyboard().press("[");
    assertThat(where()).doesNotStartWith("#22 ");
    page.keyboard().press("]");
    assertThat(where()).startsWith("#22 ");
    page.keyboard().press("1");
    assertThat(page.locator("#heads .head").count()).isEqualTo(2);
    page.keyboard().press("1");
    page.keyboard().press("p");
    assertThat(page.textContent("#win")).contains("What happens next?");
    page.keyboard().press("p");
    page.keyboard().press("?");
    assertThat(page.isVisible("#keys")).isTrue();
    picture("election-keys");
  }

  @Test
  void linkWithAFragmentOpensThatStep() throws IOException {
    show(written(new ReplicationTraces(), "figure8", "figure8"), "#90");
    assertThat(where()).startsWith("#90 of ");
    assertThat(page.locator("#left .logs td.e").count()).isGreaterThan(4);
    picture("figure8");
    page.keyboard().press("d");
    assertThat(page.getAttribute("html", "data-theme")).isEqualTo("dark");
    picture("figure8-dark");
  }

  @Test
  void labelsAndLegendFitOnASmallScreen() throws IOException {
    context.close();
    open(ColorScheme.LIGHT, 1280, 720);
    show(written(new ElectionTraces(), "election", "election"), "");
    assertThat(page.evaluate("svgOf(0, height, true).includes('…')")).isEqualTo(false);
    show(written(new ReplicationTraces(), "figure8", "figure8"), "#90");
    assertThat(page.evaluate("svgOf(0, height, true).includes('…')")).isEqualTo(false);
    assertThat(page.evaluate("$('legend').scrollWidth <= innerWidth")).isEqualTo(true);
    assertThat((int) page.evaluate("$('legend').offsetHeight")).isBetween(15, 30);
    picture("figure8-laptop");
  }

  @Test
  void noArrowCrossesATextOfATraceOrOfAFigure() throws IOException {
    show(written(new ReplicationTraces(), "figure8", "figure8"), "");
    for (int width : List.of(1280, 360)) {
      page.setViewportSize(width, 720);
      // One script draws and measures, because a late resize event draws only the visible rows.
      assertThat(page.evaluate("layout(); draw(true); (" + UNREADABLE_TEXTS + ")($('win'))"))
          .isEqualTo(List.of());
    }
    page.setViewportSize(620, 720);
    page.evaluate("layout()");
    assertThat(page.evaluate("svgOf(0, height, true).includes('…')")).isEqualTo(false);
    show(ScriptSuite.root().resolve("lesson-02-replication/figures/figure8-d.svg"), "");
    assertThat(page.locator("svg").evaluate(UNREADABLE_TEXTS)).isEqualTo(List.of());
  }

  @Test
  void pageHasNoKeyboardTrapAndNoFieldThatMakesAPhoneZoom() throws IOException {
    show(written(new ReplicationTraces(), "one-command", "one-command"), "");
    Controls.assertNoKeyboardTrap(page, "#filter");
    Controls.assertPhoneDoesNotZoom(page);
    picture("trace-phone");
  }

  @Test
  void longValueDoesNotEnlargeRowOrPage() throws IOException {
    show(written(new ReplicationTraces(), "one-command", "one-command"), "");
    page.evaluate("EV[35].l = 'propose key=' + 'v'.repeat(5000) + ': log + 2:1'; layout(); go(35)");
    assertThat((int) page.evaluate("rowOf.get(35).h")).isBetween(22, 120);
    assertThat(page.evaluate("rowOf.get(35).lines.join(' ').endsWith('log + 2:1')"))
        .isEqualTo(true);
    assertThat(page.evaluate("$('right').scrollWidth <= $('right').clientWidth")).isEqualTo(true);
  }

  /** The fields are parsed from a text that can contain the commands of clients. */
  @Test
  void fieldsOfAServerAreShownAsText() throws IOException {
    show(written(new ReplicationTraces(), "one-command", "one-command"), "");
    page.evaluate(
        """
        const markup = '"><u>x</u>', last = EV.findLast(e => e.n);
        last.d = {role: markup, currentTerm: markup, lastApplied: markup};
        load(D); layout(); go(N - 1);""");
    assertThat(page.locator("u").count()).isZero();
    assertThat(page.textContent("#left")).contains("<u>x</u>");
  }

  @Test
  void darkPageFitsIntoANarrowWindow() throws IOException {
    context.close();
    open(ColorScheme.DARK, 700, 1000);
    show(written(new MembershipTraces(), "single-server-2015", "two-majorities"), "#70");
    assertThat(page.getAttribute("html", "data-theme")).isEqualTo("dark");
    picture("single-server-2015-narrow");
    assertThat(page.evaluate("document.documentElement.scrollWidth <= innerWidth")).isEqualTo(true);
  }

  @Test
  void longTraceDrawsOnlyItsVisibleRows() throws IOException {
    Path file =
        SimTraces.write(
            "lesson-04-snapshots",
            "SnapshotSimulationTest",
            new SnapshotTraces().simulation(),
            2,
            "./mvnw");
    show(file, "");
    page.keyboard().press("h");
    assertThat(page.evaluate("rows.length === EV.length")).isEqualTo(true);
    assertThat((int) page.evaluate("document.querySelectorAll('#win .hit').length"))
        .isBetween(10, 120);
    page.keyboard().press("End");
    assertThat(page.evaluate("$('scroll').scrollTop > 1000")).isEqualTo(true);
    picture("snapshots");
  }

  /** The page computes the state of a server from the recorded changes. */
  @Test
  void lastStepShowsTheTransferredSnapshot() throws IOException {
    LessonTraces.Shown shown = new SnapshotTraces().scenario("snapshot-over-conflicting-log");
    show(
        TracePage.write(
            shown.recording(), RunDescription.ofScenario("snapshot", "lesson-04-snapshots", shown)),
        "");
    for (int step = 0; step < shown.recording().size(); step++) {
      page.keyboard().press("ArrowDown");
    }
    page.keyboard().press("End");
    assertThat(page.textContent("#left")).contains("snapshot 7:3");
    picture("snapshot-over-conflicting-log");
  }
}
