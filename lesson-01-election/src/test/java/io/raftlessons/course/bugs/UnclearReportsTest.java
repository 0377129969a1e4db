package io.raftlessons.course.bugs;

import static io.raftlessons.course.bugs.UnclearReports.flaw;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests which reports the bug zoo accepts from a graded test. */
class UnclearReportsTest {
  @Test
  void sentencesAndViolatedInvariantsAreClear() {
    assertThat(flaw("s1 campaigned.\nIts term is 1, but should be 2.")).isEmpty();
    assertThat(flaw("LogMatching: entry 8 at e differs from that of another server")).isEmpty();
  }

  @Test
  void eachKindOfUnclearReportIsNamed() {
    assertThat(flaw("[it must vote]\nexpected: 6L\nbut was: 7L"))
        .contains("only compares two values");
    assertThat(flaw("Expecting empty but was: [1L]")).contains("only compares two values");
    assertThat(flaw("NoSuchElementException: No value present"))
        .contains("only shows an exception");
    assertThat(flaw("Its log should be [1, 2, ...")).contains("is cut off");
    assertThat(flaw("s1 voted for s2.")).contains("does not say what should have happened");
  }
}
