package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.membership.CampaignLog;
import io.raftlessons.membership.Configurations;
import io.raftlessons.runtime.CapturedLog;
import io.raftlessons.wire.Configuration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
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
    assertThat(warningsOfStart(directory, "b")).isEmpty();
    assertThat(warningsOfStart(directory, "a", "b", "c"))
        .singleElement()
        .asString()
        .contains("lists [c]", "members [a, b]", "addVoter", "all servers without a bootstrap");
  }

  @Test
  void correctedAddressesAreReportedUntilTheAdvisedRecoveryStoresThem(@TempDir Path root)
      throws IOException {
    try (TcpGroup group = new TcpGroup(root);
        CapturedLog log = new CapturedLog(RaftBuilder.class).muted().atLevel(Level.WARN)) {
      Configuration right = group.voters("a", "b");
      Configuration wrong =
          right.toBuilder().setServers(1, Configurations.voter("b", group.address("c"))).build();
      for (String id : List.of("a", "b")) {
        for (Configuration list : List.of(wrong, right)) {
          group.start(id, (builder, path, machine) -> builder.bootstrap(list).open(path, machine));
          group.stop(id);
        }
        group.builder(id).recover(group.directory(id), right);
      }
      for (String id : List.of("a", "b")) {
        group.start(id, (builder, path, machine) -> builder.bootstrap(right).open(path, machine));
      }

      group.write(1);
      assertThat(group.count("b")).isOne();
      String difference = "b at " + group.address("b") + " instead of " + group.address("c");
      assertThat(log.warnings())
          .hasSize(2)
          .allSatisfy(warning -> assertThat(warning).contains(difference, "call recover"));
    }
  }

  @Test
  void onlyVoterIsRefusedOnceTheLogOrTheSnapshotHasAnotherMember(@TempDir Path root)
      throws IOException {
    try (TcpGroup group = new TcpGroup(root)) {
      group.create("a");
      group.write(1);
      group.stop("a");
      group.create("a", "b");
      group.stop("a");
      group.stop("b");
      assertThatIOException()
          .isThrownBy(() -> group.create("a"))
          .withMessageContainingAll("members [a, b]", "remove bootstrap");

      Raft withoutBootstrap = group.start("a");
      group.start("b");
      assertThat(group.count("a")).isOne();
      withoutBootstrap.snapshot().join();
      group.stop("a");
      group.stop("b");
      Configuration withNonvoter =
          group.voters("a").toBuilder().addServers(Configurations.nonvoter("b", "b")).build();
      RaftBuilder builder = group.builder("a").bootstrap(withNonvoter);

      assertThatIOException()
          .isThrownBy(() -> builder.open(group.directory("a"), new RaftBuilderTest.Count()))
          .withMessageContaining("members [a, b]");
    }
  }

  @Test
  @Tag("slow")
  void founderWaitsForAllVotersAlsoAfterRestartWithoutBootstrap(@TempDir Path root)
      throws IOException {
    try (TcpGroup group = new TcpGroup(root);
        CapturedLog log = new CapturedLog(CampaignLog.class).muted().atLevel(Level.WARN)) {
      group
          .builder("a")
          .bootstrap(group.voters("a", "b", "c"))
          .open(group.directory("a"), new RaftBuilderTest.Count())
          .close();
      group.start("a");
      group.start("b");

      await().atMost(TcpGroup.SOON).until(() -> !log.warnings().isEmpty());
      assertThat(log.warnings().get(0)).contains("b would grant its vote; c does not answer");
      group.start("c");
      assertThat(group.count("c")).isZero();
    }
  }
}
