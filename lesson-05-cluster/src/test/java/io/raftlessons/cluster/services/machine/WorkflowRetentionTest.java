package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.services.machine.ServiceMessages.END;
import static io.raftlessons.cluster.services.machine.ServiceMessages.call;
import static io.raftlessons.cluster.services.machine.ServiceMessages.completePromise;
import static io.raftlessons.cluster.services.machine.ServiceMessages.output;
import static io.raftlessons.cluster.services.machine.ServiceMessages.setState;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.idempotency.Refusals;
import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.cluster.log.wire.Room;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.wire.Control.Action;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;
import io.raftlessons.cluster.services.wire.Usage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how long the state and the promises of a workflow stay. */
class WorkflowRetentionTest {
  private static final long OUTPUT_RETENTION = Replica.SMALL.outputRetentionMillis();
  private static final long RETENTION = Replica.SMALL.keyedRetentionMillis();
  private static final Frame APPROVE = completePromise(1, "decision", "approved");
  private static final Frame PAY = setState("status", "paid");

  private final Replica replica = new Replica(Replica.SMALL);

  WorkflowRetentionTest() {
    use(RuleLevel.LATEST);
  }

  private void use(RuleLevel level) {
    level.writeTo(replica.room).setRetention(RETENTION).setOutputBytes(1 << 20);
  }

  private String done(String target, Frame... steps) {
    String id = replica.callAndStart(target);
    replica.tell(id, steps);
    replica.finish(id, "");
    return id;
  }

  /** Evicts all outputs, and then replaces the machine's state by its snapshot. */
  private void evict() throws IOException {
    replica.room.setOutputBytes(0).setShrinkOutputs(true);
    replica.passTo(replica.time);
    replica.room.setOutputBytes(1 << 20).setShrinkOutputs(false);
    assertThat(replica.machine.endedInvocations()).isEmpty();
    Replica.restore(replica.machine, replica.snapshot());
  }

  /** Returns the number of values and promises of the workflow "me". */
  private int entries() {
    VirtualObject state = replica.machine.objects().get(new ObjectId("Signup", "me"));
    return Objects.requireNonNullElse(state, VirtualObject.EMPTY).size();
  }

  private void assertStaysUntil(long end, int entries) {
    replica.passTo(end - 1);
    assertThat(entries()).isEqualTo(entries);
    replica.passTo(end);
    assertThat(entries()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"V0_17, 0", "V0_20, 1"})
  void earlyPromiseOutlastsAnOlderCallFromLevel020On(RuleLevel level, int entries) {
    use(level);
    done("Signup/me/click");
    replica.time += OUTPUT_RETENTION - 1;
    done("Signup/me/click", APPROVE);
    replica.passTo(replica.time + 1);
    assertThat(entries()).isEqualTo(entries);
  }

  @Test
  void earlyPromiseGoesWithTheLastCallOfItsWorkflow() {
    done("Signup/me/click", APPROVE);
    replica.time += 500;
    done("Signup/me/click");
    assertStaysUntil(replica.time + RETENTION, 1);
  }

  @Test
  void earlyPromiseStaysWhileItsCallRuns() {
    done("Signup/me/click");
    String slow = replica.callAndStart("Signup/me/click");
    replica.tell(slow, APPROVE);
    replica.passTo(replica.time + 2 * RETENTION);
    replica.finish(slow, "");
    assertStaysUntil(replica.time + RETENTION, 1);
  }

  @Test
  void earlyPromiseOfAnEvictedCallGoesWhenThatCallWouldExpire() throws IOException {
    done("Signup/me/click");
    done("Signup/me/click", APPROVE);
    long end = replica.time + RETENTION;
    replica.time += OUTPUT_RETENTION; // One record deletes the older call and evicts the newer one.
    evict();
    assertStaysUntil(end, 1);
  }

  @Test
  void purgeDeletesAnEarlyPromiseOnlyWithTheLastCall() {
    String look = done("Signup/me/click");
    String approval = done("Signup/me/click", APPROVE);
    replica.control(look, Action.PURGE, "");
    assertThat(entries()).isOne();
    replica.control(approval, Action.PURGE, "");
    assertThat(entries()).isZero();
  }

  @Test
  void earlyPromiseStaysForTheRetentionOfALongRun() throws IOException {
    done("Signup/me/click", APPROVE);
    evict();
    String run = replica.callAndStart("Signup/me/run");
    replica.passTo(replica.time + 2 * RETENTION);
    replica.finish(run, "");
    assertStaysUntil(replica.time + RETENTION, 1);
  }

  @ParameterizedTest
  @CsvSource({"V0_17, 0", "V0_20, 2"})
  void finishedWorkflowKeepsItsStateWithoutItsOutputFromLevel020On(RuleLevel level, int entries)
      throws IOException {
    use(level);
    done("Signup/me/run", PAY, APPROVE);
    evict();
    assertStaysUntil(replica.time + RETENTION, entries);
  }

  @Test
  void promiseAfterAnEvictedRunWithoutStateGoesWithThatRun() throws IOException {
    done("Signup/me/run");
    long end = replica.time + RETENTION;
    evict();
    replica.time += 500;
    done("Signup/me/click", APPROVE);
    assertStaysUntil(end, 1);
  }

  @Test
  void stateStaysAsLongAsTheKeyIfTheRetentionOfTheClusterRises() {
    done("Signup/me/run", PAY);
    replica.room.setRetention(3 * RETENTION);
    long end = replica.time + 3 * RETENTION;
    replica.passTo(replica.time + 1);
    assertStaysUntil(end, 1);
  }

  @Test
  void purgeOfAnEvictedRunDeletesItsState() throws IOException {
    String run = done("Signup/me/run", PAY, APPROVE);
    done("Signup/other/run", PAY);
    evict();
    replica.control(run, Action.PURGE, "");
    assertThat(entries()).isZero();
    assertThat(replica.machine.objects()).hasSize(1);
  }

  @Test
  void newRunBeginsWithoutTheStateOfAnEvictedRun() throws IOException {
    Invoke shortKey = Invoke.newBuilder().setRetention(1_000).build();
    String first = replica.apply(replica.invoke("Signup/me/run", shortKey)).getId();
    replica.start(first);
    replica.tell(first, PAY, APPROVE, output(""), END);
    evict();
    replica.passTo(replica.time + 1_000);
    assertThat(entries()).isEqualTo(2);

    String second = replica.callAndStart("Signup/me/run");
    assertThat(entries()).isZero();
    replica.tell(second, PAY);
    replica.passTo(replica.time + RETENTION);
    assertThat(entries()).isOne();
  }

  @Test
  void idlePartitionAsksForARecordWhenAnEvictedCallWouldExpire() throws IOException {
    done("Signup/me/click", APPROVE);
    evict();
    assertThat(isOutdatedAt(replica.time + RETENTION - 1)).isFalse();
    assertThat(isOutdatedAt(replica.time + RETENTION)).isTrue();
  }

  private boolean isOutdatedAt(long time) {
    return replica.machine.isOutdated(time, replica.room.build(), Usage.getDefaultInstance());
  }

  @Test
  void upgradeRetainsStoredStateAndLaterRecordsOfOldLevelsKeepIt() throws IOException {
    use(RuleLevel.V0_17);
    done("Signup/me/run", PAY);
    use(RuleLevel.V0_20);
    assertThat(isOutdatedAt(replica.time)).isTrue();
    replica.passTo(replica.time);
    assertThat(isOutdatedAt(replica.time)).isFalse();
    assertThat(replica.machine.finishedBytesByService()).containsOnlyKeys("Signup");

    Replica.restore(replica.machine, replica.snapshot());
    use(RuleLevel.V0_17);
    evict();
    replica.room = Room.newBuilder();
    assertStaysUntil(replica.time + RETENTION, 1);
  }

  @Test
  void promiseThatEarlierRulesHaveLeftBehindGetsAWholeRetentionAtTheUpgrade() throws IOException {
    use(RuleLevel.V0_17);
    done("Signup/me/click", APPROVE);
    evict();
    use(RuleLevel.V0_20);
    replica.passTo(replica.time + 5 * RETENTION);
    assertStaysUntil(replica.time + RETENTION, 1);
  }

  @Test
  void backupKeepsTheLevelAndTheRetentionsInAClusterWithOtherPartitions() throws IOException {
    LocalPartitions old = partitions(1, 2);
    old.room.setOutputBytes(0).setShrinkOutputs(true);
    String run = old.call("Signup/me/run", "");
    old.says(run, PAY, output(""), END);
    String look = old.call("Signup/me/click", "");
    old.says(look, output(""), END);
    old.call("Signup/me/click", "");

    LocalPartitions restored = new LocalPartitions(2, 5, Replica.SMALL).restore(old.snapshot());
    restored.deliverAll();
    assertThat(restored.machineOf(look).output(look)).isEmpty();
    assertThat(restored.machineOf(look).hasEnded(look)).isTrue();
    assertThat(restored.machines.states()).allMatch(MachineState::isRetaining);
    assertThat(restored.machineOf(run).objects()).hasSize(1);
    restored.time += RETENTION;
    restored.call("Signup/me/click", "");
    assertThat(restored.machineOf(run).objects()).isEmpty();
  }

  private static LocalPartitions partitions(long cluster, int count) {
    LocalPartitions all = new LocalPartitions(cluster, count, Replica.SMALL);
    RuleLevel.LATEST.writeTo(all.room).setRetention(RETENTION).setOutputBytes(1 << 20);
    return all.register(Replica.deployment("dp_1"));
  }

  @Test
  void finishedWorkflowsAtThreeQuartersOfTheRoomStopOnlyNewWorkflowsOfClientsAtLevel020() {
    LocalPartitions cluster = partitions(1, 3);
    RuleLevel.V0_20.writeTo(cluster.room);
    Frame large =
        setState("text", "x".repeat(834)); // The workflow then takes 1,000 bytes of 5,000.
    List<String> accepted = new ArrayList<>();
    for (int number = 0; number < 7; number++) {
      accepted.add(cluster.call("Signup/w" + number + "/run", ""));
    }
    accepted.subList(0, 3).forEach(id -> cluster.says(id, large, output(""), END));
    accepted.add(cluster.call("Signup/w7/run", ""));
    cluster.says(accepted.get(3), large, output(""), END);

    ServiceReply refusal = cluster.invoke("Signup/w8/run", "", "");
    assertThat(refusal).isEqualTo(Replies.refused(Status.BUSY, Refusals.WORKFLOWS_FULL));
    assertThat(cluster.call("Signup/w0/run", "")).isEqualTo(accepted.get(0));
    accepted.subList(4, 8).forEach(id -> cluster.says(id, large, output(""), END));
    cluster.says(cluster.call("Counter/a/add", "key"), large, output(""), END);
    cluster.says(cluster.call("Signup/w0/click", ""), completePromise(1, "p", ""), output(""), END);
    assertThat(cluster.running()).isEmpty();
    cluster.says(cluster.call("Greeter/relay", ""), call(1, "Signup/w9/run"));
    cluster.deliverAll();
    assertThat(cluster.running()).extracting(Invocation::target).contains("Signup/w9/run");
  }

  @Test
  void workflowsWithTinyEntriesCountWithHalfOfTheirHeapAtLevel020() {
    use(RuleLevel.V0_20);
    Frame[] steps = new Frame[15];
    for (int number = 0; number < steps.length; number++) {
      steps[number] = setState("k" + number, "");
    }
    for (int number = 0; number < 4; number++) {
      done("Signup/w" + number + "/run", steps);
    }
    assertThat(replica.apply(replica.invoke("Signup/me/run")).getStatus()).isEqualTo(Status.BUSY);
    replica.time += RETENTION;
    assertThat(replica.apply(replica.invoke("Signup/me/run")).getCreated()).isTrue();
  }
}
