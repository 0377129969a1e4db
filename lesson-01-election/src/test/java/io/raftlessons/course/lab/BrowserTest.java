package io.raftlessons.course.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class BrowserTest {
  @Test
  void onlyLinuxNeedsADisplayToOpenAPage() {
    assertThat(Browser.opener("Windows 11", Map.of())).startsWith("rundll32");
    assertThat(Browser.opener("Mac OS X", Map.of())).containsExactly("open");
    assertThat(Browser.opener("Linux", Map.of("WAYLAND_DISPLAY", "w"))).containsExactly("xdg-open");
    assertThat(Browser.opener("Linux", Map.of("DISPLAY", ""))).isEmpty();
  }
}
