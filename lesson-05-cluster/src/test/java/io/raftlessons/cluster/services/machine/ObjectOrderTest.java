package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.services.machine.ServiceMessages.CANCEL;
import static io.raftlessons.cluster.services.machine.ServiceMessages.run;
import static io.raftlessons.cluster.services.machine.ServiceMessages.sleep;
import static io.raftlessons.cluster.services.machine.ServiceMessages.suspension;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.services.machine.Replica.LogEntry;
import io.raftlessons.cluster.services.wire.Invoke;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rule J11: locks, inboxes, timers and the choice of the next caller depend only on the log. */
class ObjectOrderTest {
  private final Replica replica = new Replica();

  @Test
  void j11CallsOfOneObjectRunOneAtATimeInTheOrderOfTheLog() {
    String first = replica.call("Counter/a/add");
    String second = replica.call("Counter/a/add");
    String third = replica.call("Counter/a/add");
    assertThat(replica.takeReady()).containsExactly(first);
    assertThat(replica.machine.start(second)).isEmpty();
    assertThat(replica.statusOf(second).getStatus().name()).isEqualTo("INBOXED");

    replica.start(first);
    replica.finish(first, "1");
    assertThat(replica.takeReady()).containsExactly(second);
    replica.start(second);
    replica.finish(second, "2");
    assertThat(replica.takeReady()).containsExactly(third);
  }

  @Test
  void j11SuspendedCallKeepsTheLock() {
    String first = replica.callAndStart("Counter/a/add");
    replica.tell(first, sleep(1, replica.time + 100), suspension(1));
    String second = replica.call("Counter/a/add");
    assertThat(replica.statusOf(second).getStatus().name()).isEqualTo("INBOXED");
  }

  @Test
  void callsOfOtherKeysAndSharedHandlersDoNotWait() {
    String first = replica.call("Counter/a/add");
    String otherKey = replica.call("Counter/b/add");
    String shared = replica.call("Counter/a/get");
    assertThat(replica.takeReady()).containsExactly(first, otherKey, shared);
  }

  @Test
  void j11TimersFireWhenLogTimeHasReachedThem() {
    replica.time = 1_000;
    String id = replica.callAndStart("Greeter/greet");
    replica.tell(id, sleep(1, 5_000), suspension(1));
    assertThat(replica.nextDue).isEqualTo(5_000);
    replica.takeReady();

    replica.passTo(4_999);
    assertThat(replica.takeReady()).isEmpty();
    replica.passTo(5_000);
    assertThat(replica.takeReady()).containsExactly(id);
    assertThat(replica.nextDue).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void j11TimerThatIsStillInTheFutureIsReportedAgain() {
    String id = replica.callAndStart("Greeter/greet");
    replica.tell(id, sleep(1, 5_000));
    replica.nextDue = 0;
    // The clock of the leader was ahead of log time.
    replica.passTo(4_999);
    assertThat(replica.nextDue).isEqualTo(5_000);
  }

  @Test
  void j11DelayedCallsTakeTheLockInTheOrderOfTheirTimes() {
    String late = delayed("Counter/a/add", 9_000);
    String early = delayed("Counter/a/add", 8_000);
    assertThat(replica.takeReady()).isEmpty();
    assertThat(replica.statusOf(late).getStatus().name()).isEqualTo("SCHEDULED");

    replica.passTo(10_000);
    assertThat(replica.takeReady()).containsExactly(early);
    assertThat(replica.statusOf(late).getStatus().name()).isEqualTo("INBOXED");
  }

  @Test
  void j11ReplicasThatApplyTheSameLogHaveEqualSnapshots() {
    for (int seed = 0; seed < 20; seed++) {
      Replica leader = new RandomHistory(seed).play(300);
      assertThat(leader.machine.invocations(1))
          .as("calls in the snapshot of seed %s", seed)
          .isNotEmpty();
      ServiceMachine follower = new ServiceMachine(Replica.SMALL, new ReferenceSuspensionRules());
      for (LogEntry entry : leader.log) {
        follower.apply(entry.command(), entry.time());
      }
      assertThat(Replica.snapshot(follower)).as("seed %s", seed).isEqualTo(leader.snapshot());
    }
  }

  @Test
  void killedCallPassesTheLockOn() {
    String first = replica.call("Counter/a/add");
    String second = replica.call("Counter/a/add");
    String third = replica.call("Counter/a/add");
    replica.takeReady();
    replica.kill(second);
    assertThat(replica.takeReady()).isEmpty();
    replica.kill(first);
    assertThat(replica.takeReady()).containsExactly(third);
    assertThat(replica.outputOf(first).getFailure().getMessage()).isEqualTo("killed");
  }

  @Test
  void cancellationEndsACallThatHasNotBegun() {
    replica.call("Counter/a/add");
    List<String> waiting = List.of(replica.call("Counter/a/add"), delayed("Greeter/greet", 9_000));
    for (String id : waiting) {
      replica.signal(id, CANCEL.toByteString());
      assertThat(replica.outputOf(id).getFailure().getCode()).isEqualTo(409);
    }
    assertThat(replica.nextDue).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void endedCallLeavesNoTimer() {
    String id = replica.callAndStart("Greeter/greet");
    replica.tell(id, sleep(1, 1L << 40), run(2));
    assertThat(replica.nextDue).isEqualTo(1L << 40);
    replica.finish(id, "the closure was faster");
    assertThat(replica.nextDue).isEqualTo(Long.MAX_VALUE);
  }

  private String delayed(String target, long notBefore) {
    Invoke options = Invoke.newBuilder().setNotBefore(notBefore).build();
    return replica.apply(replica.invoke(target, options)).getId();
  }
}
