package io.raftlessons.course;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class UsageExceptionTest {
  @Test
  void distantNameIsNotSuggested() {
    assertThat(UsageException.unknown("test", "run", List.of("noOp"), "Ask for help"))
        .hasMessage("there is no test 'run'. Ask for help");
  }

  @Test
  void messageSuggestsTheMostSimilarName() {
    List<String> bugs = List.of("E01", "E10", "R07-both");
    assertThat(UsageException.unknown("bug", "r7-both", bugs))
        .hasMessage("there is no bug 'r7-both'. Did you mean 'R07-both'?");
    assertThat(UsageException.unknown("bug", "E100", bugs))
        .hasMessage("there is no bug 'E100'. Did you mean 'E10'?");
    assertThat(UsageException.unknown("exercise", "1.9", List.of("1.1", "1.8", "2.1")))
        .hasMessageEndingWith("Did you mean '1.8'?");
    assertThat(UsageException.unknown("bug", "E1", List.of())).hasMessage("there is no bug 'E1'.");
  }

  @Test
  void exceptionHasNoStackTrace() {
    assertThat(new UsageException("x").getStackTrace()).isEmpty();
  }
}
