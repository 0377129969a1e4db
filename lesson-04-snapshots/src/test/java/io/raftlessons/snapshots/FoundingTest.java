package io.raftlessons.snapshots;

import static io.raftlessons.snapshots.StartUpRun.IDS;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.raftlessons.membership.CampaignLog;
import io.raftlessons.membership.DoubtRule;
import io.raftlessons.runtime.CapturedLog;
import io.raftlessons.runtime.CopyMark;
import io.raftlessons.snapshots.StartUpRun.Backup;
import io.raftlessons.snapshots.StartUpRun.Way;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.TimeoutNow;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the first election of servers that a {@link RaftBuilder} opens. */
class FoundingTest {
  @AutoClose
  private final CapturedLog log = new CapturedLog(CampaignLog.class).muted().atLevel(Level.WARN);

  private final StartUpRun run = new StartUpRun(1, Backup.USUAL);

  FoundingTest() {
    run.rules = id -> Optional.of(new DoubtRule(CopyMark.NONE, Duration.ZERO));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void majorityBeginsNoElectionAndNamesTheMissingFounder(boolean preVote) {
    run.preVote = preVote;
    run.start(Way.BOOTSTRAP_LISTED, "a", "b");
    run.write(10);

    assertThat(run.raft("a").status().term()).isOne();
    assertThat(log.warnings())
        .hasSize(2)
        .allMatch(line -> line.contains("3 of the 3 voters") && line.contains("c does not answer"))
        .allMatch(line -> line.contains("If one is lost"));

    run.start(Way.EMPTY, "c");
    run.write(4);

    assertThat(IDS).map(run::text).allMatch(text -> text.startsWith("command 1\n"));
  }

  @Test
  void majorityElectsLeaderOnceTheGroupIsFounded() {
    run.start(Way.BOOTSTRAP_LISTED, "a", "b", "c");
    run.write(4);
    String first = IDS.stream().filter(run::leads).findFirst().orElseThrow();

    run.world.crash(first);
    run.write(4);

    assertThat(IDS).filteredOn(run::leads).hasSize(1);
  }

  @Test
  void majorityFoundsGroupWithoutTheRule() {
    run.rules = id -> Optional.empty();
    run.start(Way.BOOTSTRAP_LISTED, "a", "b");
    run.write(4);

    assertThat(run.text("a")).startsWith("command 1\n");
  }

  @Test
  void foundersWaitForListedServerWithBackup() {
    run.start(Way.BOOTSTRAP_LISTED, "b", "c");
    run.write(4);
    run.start(Way.IMPORT_LISTED, "a");
    run.write(4);

    assertThat(IDS).map(run::text).allMatch(text -> text.startsWith("backup\ncommand"));
  }

  @Test
  void emptyFounderIgnoresRequestToTakeOver() {
    run.start(Way.BOOTSTRAP_LISTED, "a", "b");
    run.write(1);

    run.world
        .network()
        .repeat(
            Envelope.newBuilder()
                .setFrom("c")
                .setTo("a")
                .setTerm(1)
                .setTimeoutNow(TimeoutNow.getDefaultInstance())
                .build());
    run.write(1);

    assertThat(run.raft("a").status().term()).isOne();
  }
}
