package io.raftlessons.browser;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.options.ColorScheme;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A browser for tests: an installed one, or, if there is none, the one that Playwright downloads.
 */
public record Chromium(Playwright playwright, Browser browser) implements AutoCloseable {
  /**
   * The headless shell comes first, because a full browser takes seconds to build each test's
   * window.
   */
  private static final List<String> INSTALLED =
      List.of(
          "/usr/bin/chromium-headless-shell",
          "/usr/bin/chromium",
          "/usr/bin/chromium-browser",
          "/usr/bin/google-chrome");

  public static Chromium start() {
    Optional<String> installed =
        Optional.ofNullable(System.getenv("CHROMIUM"))
            .or(() -> INSTALLED.stream().filter(path -> Files.exists(Path.of(path))).findFirst());
    Map<String, String> environment = new LinkedHashMap<>(System.getenv());
    installed.ifPresent(path -> environment.put("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1"));
    Playwright playwright = Playwright.create(new Playwright.CreateOptions().setEnv(environment));
    BrowserType.LaunchOptions options =
        new BrowserType.LaunchOptions()
            .setArgs(List.of("--disable-gpu", "--disable-background-networking"));
    installed.ifPresent(path -> options.setExecutablePath(Path.of(path)));
    return new Chromium(playwright, playwright.chromium().launch(options));
  }

  public BrowserContext newContext(ColorScheme scheme, int width, int height) {
    return browser.newContext(
        new Browser.NewContextOptions().setColorScheme(scheme).setViewportSize(width, height));
  }

  @Override
  public void close() {
    browser.close();
    playwright.close();
  }
}
