package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.membership.Configurations;
import io.raftlessons.runtime.CapturedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a program that passes a list of peers from its settings to every start. */
class BootstrapListTest {
  private static List<String> warningsOfStart(Path directory, String... list) throws IOException {
    try (CapturedLog log = new CapturedLog(RaftBuilder.class).muted()) {
      Raft.builder(RaftConfig.defaults("a"))
          .bootstrap(Configurations.ofVoters(List.of(list)))
          .open(directory, new RaftBuilderTest.Count())
          .close();
      return log.warnings();
    }
  }

  @Test
  void openWarnsOnlyIfTheListHasServersThatAreNoMembers(@TempDir Path directory)
      throws IOException {
    assertThat(warningsOfStart(directory, "a", "b")).isEmpty();
    assertThat(warningsOfStart(directory, "a")).isEmpty();
    assertThat(warningsOfStart(directory, "a", "b", "c"))
        .singleElement()
        .asString()
        .contains("lists [c]", "members [a, b]", "addVoter", "all servers without a bootstrap");
  }
}
