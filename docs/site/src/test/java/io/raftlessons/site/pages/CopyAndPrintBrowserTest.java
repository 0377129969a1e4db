package io.raftlessons.site.pages;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.Media;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Copies listings from the built site, and prints a chapter. */
class CopyAndPrintBrowserTest extends SiteInChromium {
  /** The width of A4 between the margins, in CSS pixels. */
  private static final int PAPER_WIDTH = 658;

  @Test
  void copiedListingArrivesUnchangedInTheEditor() {
    open(page, ELECTION);
    String code = "if (a < b) {\n\n  a++;\n}";
    assertThat(copyAndPaste(firstListingWith(code))).isEqualTo(code);
  }

  @Test
  void pageWithoutHttpsCopiesCommandsWithoutPromptsAndOutput() {
    page.addInitScript("delete Navigator.prototype.clipboard");
    open(page, ELECTION);
    assertThat(copyAndPaste(firstListingWith("$ one \\\n  --flag\noutput\n$ two\n")))
        .isEqualTo("one \\\n  --flag\ntwo");
  }

  @Test
  void copyOfADifferenceIsTheNewCode() {
    open(page, ELECTION);
    page.evaluate(
        "lines => fill($('panel-task'), withCopyButton(differenceBlock(lines)))",
        List.of(" kept", "-old", "+new"));
    assertThat(copyAndPaste(page.locator("#panel-task .listing"))).isEqualTo("kept\nnew");
  }

  @Test
  void paperShowsTheTextWithWholeLinesEvenIfTheScreenShowsTheEditor() {
    page.setViewportSize(PAPER_WIDTH, 900);
    open(page, ELECTION);
    Locator block = firstListingWith("long".repeat(100)).locator("pre");
    click("Code");
    page.emulateMedia(new Page.EmulateMediaOptions().setMedia(Media.PRINT));
    assertThat(page.locator("article img").first()).isVisible();
    assertThat(page.locator(":is(#workbench, .copy):visible")).hasCount(0);
    assertThat(block.evaluate("block => block.scrollWidth - block.clientWidth")).isEqualTo(0);
    assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(PAPER_WIDTH);
  }

  @Test
  void foldsAreOpenOnlyWhileTheBrowserPrints() {
    open(page, ELECTION);
    String countClosed = "all('article details:not([open])').length";
    int closed = (int) page.evaluate(countClosed);
    assertThat(closed).isPositive();
    page.evaluate("addEventListener('beforeprint', () => closedOnPaper = " + countClosed + ")");
    page.pdf();
    assertThat(page.evaluate("closedOnPaper")).isEqualTo(0);
    assertThat(page.evaluate(countClosed)).isEqualTo(closed);
  }

  private Locator firstListingWith(String text) {
    Locator listing = page.locator("article > .listing:has(code)").first();
    listing.locator("code").evaluate("(code, text) => code.textContent = text", text);
    return listing;
  }

  private String copyAndPaste(Locator listing) {
    listing.locator(".copy").click();
    assertThat(page.locator("#announcement")).hasText("Copied");
    page.click("#editor");
    page.keyboard().press("Control+a");
    page.keyboard().press("Control+v");
    return editorText();
  }
}
