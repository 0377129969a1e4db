package io.raftlessons.membership;

import static io.raftlessons.membership.MembershipFixture.command;
import static io.raftlessons.membership.MembershipFixture.configuration;
import static io.raftlessons.membership.MembershipFixture.nonvoter;
import static io.raftlessons.membership.MembershipFixture.voters;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.core.CoreFixture;
import io.raftlessons.replication.InmemLogStore;
import io.raftlessons.replication.LogStart;
import io.raftlessons.runtime.InmemStableStore;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.HardState;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests the changes to the stores of a server that is not running. */
class BootstrapTest {
  private static final Configuration GROUP = Configurations.ofVoters(CoreFixture.servers(3));
  private static final Configuration ONE = Configurations.ofVoters(CoreFixture.servers(1));

  private final InmemStableStore stable = new InmemStableStore();
  private final InmemLogStore log = new InmemLogStore();

  private void hardState(long term, String votedFor) {
    stable.save(CoreFixture.hardState(term, votedFor));
  }

  private boolean hasExistingState() throws IOException {
    return Bootstrap.hasExistingState(stable, log);
  }

  private Entry last() throws IOException {
    return log.read(log.lastIndex(), 1).get(0);
  }

  @Test
  void bootstrapWritesOnlyTheConfiguration() throws IOException {
    Bootstrap.bootstrap(stable, log, GROUP);
    assertThat(log.lastIndex()).isEqualTo(1);
    assertThat(last()).isEqualTo(configuration(1, 1, GROUP));
    assertThat(stable.load()).isEqualTo(HardState.getDefaultInstance());
    assertThat(hasExistingState()).isTrue();
  }

  @Test
  void bootstrapWithInvalidConfigurationFails() {
    assertThatThrownBy(() -> Bootstrap.bootstrap(stable, log, configuration(nonvoter("s1"))))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("at least one voter is needed");
    assertThat(log.lastIndex()).isZero();
  }

  private void assertCannotBootstrap() {
    assertThatThrownBy(() -> Bootstrap.bootstrap(stable, log, GROUP))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageStartingWith("this server already has a state: ");
  }

  @Test
  void secondBootstrapFails() throws IOException {
    Bootstrap.bootstrap(stable, log, GROUP);
    assertCannotBootstrap();
  }

  @Test
  void bootstrapFailsIfServerHasVotedOrKnowsLaterTerm() throws IOException {
    hardState(1, "s2");
    assertThat(hasExistingState()).isTrue();
    assertCannotBootstrap();
    hardState(2, "");
    assertThat(hasExistingState()).isTrue();
    assertCannotBootstrap();
  }

  /**
   * If a crash interrupts the bootstrap of a running server, the disk may contain the term and
   * nothing else.
   */
  @Test
  void serverThatWasOnlyStartedCanBeBootstrapped() throws IOException {
    assertThat(hasExistingState()).isFalse();
    Bootstrap.beginLife(stable, log, new SplittableRandom(1));
    assertThat(hasExistingState()).isFalse();
    stable.save(stable.load().toBuilder().setCurrentTerm(1).build());
    assertThat(hasExistingState()).isFalse();
    Bootstrap.bootstrap(stable, log, GROUP);
    assertThat(log.lastIndex()).isEqualTo(1);
  }

  @Test
  void startsAreCountedAndDiskIdStaysTheSame() throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    Bootstrap.beginLife(stable, log, random);
    HardState first = stable.load();
    assertThat(first.getStorage()).isNotZero();
    assertThat(StartId.count(first.getLife())).isEqualTo(1);
    Bootstrap.beginLife(stable, log, random);
    HardState second = stable.load();
    assertThat(StartId.count(second.getLife())).isEqualTo(2);
    assertThat(second.toBuilder().setLife(first.getLife()).build()).isEqualTo(first);
    stable.save(first);
    Bootstrap.beginLife(stable, log, random);
    assertThat(StartId.count(stable.load().getLife())).isEqualTo(2);
    assertThat(stable.load().getLife())
        .as("start id after the disk was restored to an older state")
        .isNotEqualTo(second.getLife());
    InmemStableStore other = new InmemStableStore();
    Bootstrap.beginLife(other, new InmemLogStore(), random);
    assertThat(other.load().getStorage()).isNotEqualTo(first.getStorage());
  }

  @Test
  void startKeepsTermAndVote() throws IOException {
    hardState(7, "s3");
    log.write(1, List.of(configuration(1, 1, GROUP)));
    Bootstrap.beginLife(stable, log, new SplittableRandom(1));
    assertThat(stable.load().getCurrentTerm()).isEqualTo(7);
    assertThat(stable.load().getVotedFor()).isEqualTo("s3");
  }

  @Test
  void firstStartAfterBootstrapEntersItsTerm() throws IOException {
    Bootstrap.bootstrap(stable, log, GROUP);
    Bootstrap.beginLife(stable, log, new SplittableRandom(1));
    assertThat(stable.load().getCurrentTerm()).isEqualTo(1);
    assertThat(stable.load().getVotedFor()).isEmpty();
  }

  /**
   * The hard state of this server was lost. The start must not enter a term, because that would
   * hide the loss.
   */
  @Test
  void startEntersNoTermIfLogIsNotFromBootstrap() throws IOException {
    log.write(1, List.of(command(1, 1)));
    Bootstrap.beginLife(stable, log, new SplittableRandom(1));
    assertThat(stable.load().getCurrentTerm()).isZero();
    log.write(1, List.of(configuration(1, 1, GROUP), command(2, 2)));
    Bootstrap.beginLife(stable, log, new SplittableRandom(1));
    assertThat(stable.load().getCurrentTerm()).isZero();
    log.write(1, List.of(configuration(1, 3, GROUP)));
    Bootstrap.beginLife(stable, log, new SplittableRandom(1));
    assertThat(stable.load().getCurrentTerm()).isZero();
  }

  @Test
  void startOnRefusedDiskFails() throws IOException {
    HardState refused = CoreFixture.hardState(7, "s3").toBuilder().setRefused("why").build();
    stable.save(refused);
    assertThatThrownBy(() -> Bootstrap.beginLife(stable, log, new SplittableRandom(1)))
        .isInstanceOf(IOException.class)
        .hasMessage("why");
    assertThat(stable.load()).isEqualTo(refused);
  }

  /** No remaining server relies on the votes and acknowledgements of this disk. */
  @Test
  void refusedDiskCanBeUsedAfterRecovery() throws IOException {
    stable.save(CoreFixture.hardState(7, "s3").toBuilder().setRefused("why").build());
    Bootstrap.recover(stable, log, ONE);
    Bootstrap.beginLife(stable, log, new SplittableRandom(1));
    assertThat(stable.load().getRefused()).isEmpty();
  }

  /**
   * The log of this server had not reached the index at which the server joined. After the
   * recovery, its log is the complete log of the group.
   */
  @Test
  void serverThatWasCatchingUpMayCampaignAfterRecovery() throws IOException {
    log.write(1, List.of(configuration(1, 1, GROUP), command(2, 4)));
    stable.save(CoreFixture.hardState(5, "s3").toBuilder().setStorage(9).setJoined(60).build());
    Bootstrap.recover(stable, log, ONE);
    HardState life = Bootstrap.beginLife(stable, log, new SplittableRandom(1));
    ConfigurationHistory history = new ConfigurationHistory(life);
    log.read(1, Long.MAX_VALUE).forEach(history::load);
    assertThat(history.mayCampaign("s1")).isTrue();
  }

  @Test
  void recoveryAppendsConfigurationInMuchLaterTerm() throws IOException {
    log.write(1, List.of(configuration(1, 1, voters(3)), command(2, 4)));
    stable.save(
        HardState.newBuilder()
            .setCurrentTerm(5)
            .setVotedFor("s2")
            .setStorage(9)
            .setLife(3)
            .setJoined(60)
            .build());
    Configuration.Builder copied = ONE.toBuilder();
    copied.getServersBuilder(0).setJoined(60);
    Bootstrap.recover(stable, log, copied.build());
    assertThat(log.lastIndex()).isEqualTo(3);
    long term = last().getTerm();
    assertThat(last()).isEqualTo(configuration(3, term, ONE));
    assertThat(term).isGreaterThan(1L << 32);
    long currentTerm = stable.load().getCurrentTerm();
    assertThat(currentTerm)
        .as("currentTerm, in a range that no recovery uses")
        .isEqualTo(term + (1L << 32));
    assertThat(stable.load())
        .isEqualTo(
            HardState.newBuilder()
                .setCurrentTerm(currentTerm)
                .setRecoveredTerm(currentTerm)
                .setRecoveredIndex(3)
                .setRecoveredMembers(0xF480D86A) // Stores keep this number, so it must not change.
                .setRecoveredLife(3)
                .setStorage(9)
                .setLife(3)
                .build());
  }

  @Test
  void bootstrappedServerThatNeverRanCanBeRecovered() throws IOException {
    Bootstrap.bootstrap(stable, log, GROUP);
    Bootstrap.recover(stable, log, ONE);
    assertThat(last()).isEqualTo(configuration(2, last().getTerm(), ONE));
    assertThat(stable.load().getCurrentTerm()).isGreaterThan(last().getTerm());
  }

  private Entry recovered(long lastTerm, long currentTerm, Configuration configuration)
      throws IOException {
    log.write(1, List.of(configuration(1, 1, GROUP), command(2, lastTerm)));
    hardState(currentTerm, "");
    Bootstrap.recover(stable, log, configuration);
    return last();
  }

  /**
   * The current term of a server only shows how many elections it has seen. The term says nothing
   * about the server's log.
   */
  @Test
  void recoveredTermDependsOnLastLogTermAndNotOnCurrentTerm() throws IOException {
    Entry entry = recovered(4, 5, GROUP);
    assertThat(recovered(4, 900, GROUP)).isEqualTo(entry);
    assertThat(recovered(6, 6, GROUP).getTerm()).isEqualTo(entry.getTerm() + 2);
  }

  @Test
  void recoveredEntryIgnoresDisksAndOrderOfServers() throws IOException {
    Configuration otherOrder =
        configuration(MembershipFixture.voter("s2"), voters(1).getServers(0));
    assertThat(recovered(4, 5, voters(2))).isEqualTo(recovered(4, 5, otherOrder));
    assertThat(recovered(4, 5, ONE).getTerm()).isNotEqualTo(recovered(4, 5, GROUP).getTerm());
  }

  /** The next leader takes log time from the last entry. */
  @Test
  void recoveredEntryKeepsLogTimeOfPreviousEntry() throws IOException {
    log.write(
        1, List.of(configuration(1, 1, GROUP), command(2, 4).toBuilder().setTime(77).build()));
    Bootstrap.recover(stable, log, ONE);
    assertThat(last().getTime()).isEqualTo(77);
    InmemLogStore empty = new InmemLogStore();
    Bootstrap.recover(stable, empty, new LogStart(9, 4, 88), ONE);
    assertThat(empty.read(10, 1).get(0).getTime()).isEqualTo(88);
  }

  @Test
  void secondRecoveryReplacesUnusedOne() throws IOException {
    Entry entry = recovered(4, 5, GROUP);
    Bootstrap.recover(stable, log, ONE);
    Bootstrap.recover(stable, log, GROUP);
    assertThat(log.lastIndex()).isEqualTo(3);
    assertThat(last()).isEqualTo(entry);
    long later = stable.load().getCurrentTerm() + 1;
    stable.save(stable.load().toBuilder().setCurrentTerm(later).build());
    Bootstrap.recover(stable, log, GROUP);
    assertThat(log.lastIndex()).as("last index: the server has only learned a term").isEqualTo(3);
    stable.save(stable.load().toBuilder().setCurrentTerm(later + 1).setGroup(7).build());
    Bootstrap.recover(stable, log, GROUP);
    assertThat(log.lastIndex())
        .as(
            "last index: the server has started an election since the first recovery and may"
                + " have been leader")
        .isEqualTo(4);
  }

  /** Other servers may have elected a leader after the first recovery, and must be left out. */
  @Test
  void recoveryWithAnotherConfigurationIsLaterThanReplacedOne() throws IOException {
    recovered(4, 5, GROUP);
    for (Configuration next : List.of(ONE, voters(2), GROUP, ONE)) {
      long before = stable.load().getCurrentTerm();
      Bootstrap.recover(stable, log, next);
      long after = stable.load().getCurrentTerm();
      assertThat(Bootstrap.recoveries(after)).isGreaterThan(Bootstrap.recoveries(before));
      Bootstrap.recover(stable, log, next);
      assertThat(stable.load().getCurrentTerm()).isEqualTo(after);
    }
  }

  /**
   * Servers whose logs end with different terms are recovered into different terms. One recovered
   * server may become leader in the term into which another server was recovered.
   */
  @Test
  void secondRecoveryKeepsEntryOfLeaderInRecoveredTerm() throws IOException {
    recovered(6, 6, GROUP);
    Entry ofLeader = command(3, stable.load().getCurrentTerm());
    log.write(3, List.of(ofLeader));
    Bootstrap.recover(stable, log, GROUP);
    assertThat(log.lastIndex()).isEqualTo(4);
    assertThat(log.read(3, 1).get(0)).isEqualTo(ofLeader);
  }

  @Test
  void recoveryFailsWithoutStateOrVoter() {
    assertThatThrownBy(() -> Bootstrap.recover(stable, log, ONE))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("there is nothing to recover");
    hardState(3, "");
    assertThatThrownBy(() -> Bootstrap.recover(stable, log, configuration(nonvoter("s1"))))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(stable.load().getCurrentTerm()).isEqualTo(3);
  }
}
