package io.raftlessons.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import io.raftlessons.cluster.http.HttpSecurity;
import io.raftlessons.cluster.page.PageNodes;
import io.raftlessons.site.javascript.SiteFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Opens the dashboard, the playground and the built site in the Firefox that the variable {@code
 * FIREFOX} names. Only {@code .ci/platforms} runs this class, so its name does not end with "Test".
 */
class FirefoxCheck {
  private static final double TIMEOUT_MILLIS = 120_000;

  /** Each of these preferences lets Firefox contact other hosts by itself. */
  private static final List<String> TURNED_OFF =
      List.of(
          "app.normandy.enabled",
          "browser.region.update.enabled",
          "browser.safebrowsing.malware.enabled",
          "browser.safebrowsing.phishing.enabled",
          "datareporting.healthreport.uploadEnabled",
          "dom.push.connection.enabled",
          "extensions.update.enabled",
          "media.gmp-manager.updateEnabled",
          "network.captive-portal-service.enabled",
          "network.connectivity-service.enabled");

  private static Playwright playwright;
  private static Browser firefox;

  private final List<String> scriptErrors = new ArrayList<>();
  private Page page;

  @BeforeAll
  static void startFirefox() {
    assertThat(System.getenv("FIREFOX")).as("FIREFOX, the path of the program").isNotNull();
    Map<String, String> environment = new LinkedHashMap<>(System.getenv());
    environment.put("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1");
    Map<String, Object> preferences = new LinkedHashMap<>();
    TURNED_OFF.forEach(name -> preferences.put(name, false));
    // The pages are files or have a numeric address, so Firefox needs to look up no host.
    preferences.put("network.dns.disabled", true);
    playwright = Playwright.create(new Playwright.CreateOptions().setEnv(environment));
    // This channel speaks WebDriver BiDi. Without it, Playwright needs its own build of Firefox.
    firefox =
        playwright
            .firefox()
            .launch(
                new BrowserType.LaunchOptions()
                    .setChannel("moz-firefox")
                    .setExecutablePath(Path.of(System.getenv("FIREFOX")))
                    .setFirefoxUserPrefs(preferences));
    PlaywrightAssertions.setDefaultAssertionTimeout(TIMEOUT_MILLIS);
  }

  @AfterAll
  static void stopFirefox() {
    if (playwright != null) {
      playwright.close();
    }
  }

  @BeforeEach
  void openWindow() {
    page = firefox.newPage(new Browser.NewPageOptions().setViewportSize(1440, 900));
    page.setDefaultTimeout(TIMEOUT_MILLIS);
    page.onPageError(scriptErrors::add);
  }

  @AfterEach
  void closeWindowAndAssertNoScriptFailed() {
    page.close();
    assertThat(scriptErrors).isEmpty();
  }

  private void openSite(String address) {
    page.navigate(SiteFiles.SITE.toAbsolutePath().toUri() + address);
  }

  @Test
  void dashboardContinuesWithAnotherNodeAfterAKill() {
    try (PageNodes nodes = new PageNodes(HttpSecurity.NONE)) {
      page.navigate(nodes.url(1));
      assertThat(page.locator("#summary")).containsText("All 3 nodes answer");
      assertThat(page.locator("#lane-raft .run").first()).isVisible();
      page.click("#node-1 >> text=Kill");
      assertThat(page.locator("#summary")).containsText("node-1 is not running");
      assertThat(page.locator("#source")).containsText(nodes.url(2));
    }
  }

  @Test
  void playgroundReplacesACrashedLeader() {
    openSite("docs/play.html");
    page.selectOption("#speed", "5");
    assertThat(page.locator(".commentary")).containsText("is the leader");
    page.click("#fail");
    assertThat(page.locator(".commentary"))
        .containsText(Pattern.compile("leads, although n. is down"));
  }

  @Test
  void firstStepOfChapter2PassesAndOutlastsAReload() {
    openSite("lesson-01-election/chapters/1.9-your-own-raft.html");
    String solved = (String) page.evaluate("workbench.steps.numbered('2.1').files['MyRaft.java']");
    page.click("#run");
    assertThat(page.locator("#panel-result .verdict")).hasText("Step 1 is next.");
    page.evaluate("text => workbench.editor.view.setValue(text)", solved);
    page.click("#editor");
    page.keyboard().press("Control+End");
    page.keyboard().type("// typed");
    page.click("#run");
    assertThat(page.locator("#panel-result .verdict"))
        .hasText("Step 1 has passed. Step 2 is next.");
    page.reload();
    assertThat(page.locator("#editor")).containsText("// typed");
    assertThat(page.locator("article .step-state").first()).hasText("passed");
  }
}
