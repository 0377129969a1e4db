package io.raftlessons.membership;

import static io.raftlessons.membership.ManualGroup.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.core.Role;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Envelope;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests what happens if servers run again that a recovery has left out. Here s1 is recovered as the
 * only member, because s2 and s3 seem to be lost.
 */
class LeftOutServersTest {
  private static final Configuration ONE = Configurations.ofVoters(List.of("s1"));

  private final ManualGroup group = running();

  private static ManualGroup running() {
    try {
      return ManualGroup.running(3);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** Crashes all servers. If {@code released}, the stores lack the group's id, as in 0.13. */
  private void stopAll(boolean released) {
    for (String id : List.of("s1", "s2", "s3")) {
      group.kill(id);
      if (released) {
        ManualGroup.Stores stores = group.stores(id);
        stores.stable.save(stores.stable.load().toBuilder().clearGroup().build());
      }
    }
  }

  /** Makes s1 the only member, and writes a command. */
  private void recoverFirst() throws IOException {
    ManualGroup.Stores stores = group.stores("s1");
    MembershipNode.recoverCluster(stores.stable, stores.log, ONE);
    group.start("s1");
    group.run(500);
    write("after the recovery");
  }

  private void write(String command) {
    assertThat(group.outcome(group.node("s1").apply(bytes(command)))).startsWith("Applied");
  }

  private List<Entry> log() throws IOException {
    return group.stores("s1").log.read(1, Long.MAX_VALUE);
  }

  private void assertLeftOut(String id) {
    String why =
        "s1 refuses the disk of "
            + id
            + ": its group was recovered without this server. "
            + RefusalAdvice.TWO_SIDES;
    assertThat(group.node(id).failure()).get().extracting(Throwable::getMessage).isEqualTo(why);
    assertThatThrownBy(() -> group.start(id)).isInstanceOf(IOException.class).hasMessage(why);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void serversThatReturnStopAndSayWhatToDo(boolean released) throws IOException {
    stopAll(released);
    recoverFirst();
    List<Entry> before = log();
    group.start("s2");
    group.start("s3");
    group.run(1_000);
    assertThat(log()).isEqualTo(before);
    assertThat(group.node("s1").state()).isEqualTo(Role.LEADER);
    assertLeftOut("s2");
    assertLeftOut("s3");
    group.kill("s2");
    group.stores.remove("s2");
    group.start("s2");
    assertThat(group.outcome(group.node("s1").addVoter("s2", "s2", 0, Duration.ZERO)))
        .isEqualTo("s1 s2");
  }

  /** The servers that were left out are a majority of the former group. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void serversThatHaveElectedLeaderStopWhenTheyReachRecoveredOne(boolean released)
      throws IOException {
    stopAll(released);
    recoverFirst();
    group.cutOff.add("s1");
    group.start("s2");
    group.start("s3");
    group.run(1_000);
    assertThat(group.outcome(group.leader().apply(bytes("of the former group"))))
        .startsWith("Applied");
    List<Entry> before = log();
    group.cutOff.clear();
    group.run(2_000);
    assertThat(log()).isEqualTo(before);
    assertLeftOut("s2");
    assertLeftOut("s3");
  }

  /** The refusals lose their bodies on the way, so the servers that were left out keep running. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void serversThatDoNotStopCannotTakeTheGroupBack(boolean released) throws IOException {
    stopAll(released);
    recoverFirst();
    group.sent =
        message -> {
          // Without the ids of the groups, only the terms keep the groups apart.
          Envelope.Builder sent = released ? message.toBuilder().clearGroup() : message.toBuilder();
          return (message.hasStorageRefused() ? sent.clearBody() : sent).build();
        };
    group.kill("s1");
    group.start("s2");
    group.start("s3");
    group.run(1_000);
    List<Entry> before = log();
    group.start("s1");
    group.run(5_000);
    assertThat(log()).startsWith(before.toArray(Entry[]::new));
    assertThat(group.node("s1").state()).isEqualTo(Role.LEADER);
    write("later");
    assertThat(group.node("s2").status().term()).isLessThan(1L << 32);
  }

  @Test
  void serverThatIsAddedAgainWithItsOldDataIsRefused() throws IOException {
    stopAll(false);
    recoverFirst();
    CompletableFuture<ChangeResult> added =
        group.node("s1").addVoter("s2", "s2", 0, Duration.ofSeconds(5));
    group.run(100);
    group.start("s2");
    assertThat(group.outcome(added))
        .startsWith("MembershipException: s2 belongs to another group, which has other data.");
    group.run(1_000);
    assertLeftOut("s2");
  }

  /** The operator has recovered s1 for a group of s1 and s2, and has forgotten to recover s2. */
  @Test
  void memberThatWasNotRecoveredFollowsTheOther() throws IOException {
    stopAll(false);
    ManualGroup.Stores stores = group.stores("s1");
    MembershipNode.recoverCluster(
        stores.stable, stores.log, Configurations.ofVoters(List.of("s1", "s2")));
    group.start("s2");
    group.run(1_000);
    group.start("s1");
    group.run(1_000);
    write("after the recovery");
    group.run(200);
    assertThat(group.stores("s2").log.read(1, Long.MAX_VALUE)).isEqualTo(log());
  }

  /** The operator has forgotten to recover s3, and starts it when the others have a leader. */
  @Test
  void memberThatWasNotRecoveredFollowsExistingLeader() throws IOException {
    stopAll(false);
    for (String id : List.of("s1", "s2")) {
      ManualGroup.Stores stores = group.stores(id);
      MembershipNode.recoverCluster(
          stores.stable, stores.log, Configurations.ofVoters(List.of("s1", "s2", "s3")));
      group.start(id);
    }
    group.run(1_000);
    assertThat(group.outcome(group.leader().apply(bytes("after the recovery"))))
        .startsWith("Applied");
    group.start("s3");
    group.run(1_000);
    assertThat(group.stores("s3").log.read(1, Long.MAX_VALUE)).isEqualTo(log());
  }

  /** A new server has the name of a lost one, which runs again at its former address. */
  @Test
  void messageOfLostServerDoesNotFailAdditionOfNewOne() throws IOException {
    stopAll(false);
    recoverFirst();
    List<Envelope> late = new ArrayList<>();
    group.sent =
        message -> {
          late.add(message);
          return message.toBuilder().clearBody().build();
        };
    group.start("s2");
    group.run(1_000);
    group.kill("s2");
    group.stores.remove("s2");
    group.sent = message -> message;
    group.start("s2");
    CompletableFuture<ChangeResult> added =
        group.node("s1").addVoter("s2", "s2", 0, Duration.ofSeconds(5));
    group.run(3);
    late.stream().filter(Envelope::hasPreVote).forEach(group.host("s1")::deliver);
    assertThat(group.outcome(added)).isEqualTo("s1 s2");
  }

  /** A new server has the name of a lost one, and then the lost one is found and started. */
  @Test
  void serverWhoseNameWasGivenToNewOneCannotTakeTheGroupBack() throws IOException {
    stopAll(false);
    recoverFirst();
    ManualGroup.Stores lost = group.stores("s2");
    group.stores.remove("s2");
    group.start("s2");
    assertThat(group.outcome(group.node("s1").addVoter("s2", "s2", 0, Duration.ZERO)))
        .isEqualTo("s1 s2");
    group.kill("s2");
    group.stores.put("s2", lost);
    group.start("s2");
    group.start("s3");
    List<Entry> before = log();
    group.run(2_000);
    assertThat(log()).startsWith(before.toArray(Entry[]::new));
    assertLeftOut("s2");
    assertLeftOut("s3");
  }
}
