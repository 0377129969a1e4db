package io.raftlessons.site.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.site.api.StudentApi;
import org.junit.jupiter.api.Test;

/** Tests the choice of corrections. {@code InterpreterBrowserTest} tests their results. */
class CorrectionsTest {
  @Test
  void everyCorrectionAppliesToAnOfferedMethod() {
    assertThat(Corrections.unusedBy(new CallTable(StudentApi.ofJdk()).calls())).isEmpty();
  }
}
