package io.raftlessons.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import java.util.List;

/** Checks that the controls of a page work with a keyboard and on a phone. */
public final class Controls {
  /** More presses than any tested page has controls. */
  private static final int MAX_PRESSES = 400;

  /** Returns the fields with a font below 16 px, also those of a dialog that is closed. */
  private static final String SMALL_FIELDS =
      """
      () => {
        const fields = [...document.querySelectorAll(
            'input:not([type=checkbox], [type=range], [type=file]), select, textarea, .CodeMirror-code')];
        if (!fields.length) throw new Error('the page has no field');
        return fields.filter(field => parseFloat(getComputedStyle(field).fontSize) < 16)
            .map(field => field.id || field.className || field.tagName);
      }""";

  private Controls() {}

  /** Asserts that no field has so small a font that a phone zooms in when the field is tapped. */
  public static void assertPhoneDoesNotZoom(Page page) {
    page.setViewportSize(390, 750);
    assertThat(page.evaluate(SMALL_FIELDS)).as("fields below 16 px").isEqualTo(List.of());
    assertThat(page.evaluate("document.documentElement.scrollWidth")).isEqualTo(390);
  }

  /** Asserts that Tab, and then Shift+Tab, lead from a control through the page and back to it. */
  public static void assertNoKeyboardTrap(Page page, String control) {
    page.focus(control);
    for (String key : List.of("Tab", "Shift+Tab")) {
      int presses = 0;
      do {
        assertThat(presses++)
            .as("presses of %s to return to %s", key, control)
            .isLessThan(MAX_PRESSES);
        page.keyboard().press(key);
      } while (page.locator(control + ":focus").count() == 0);
      assertThat(presses).as("presses of %s to return to %s", key, control).isGreaterThan(1);
    }
  }
}
