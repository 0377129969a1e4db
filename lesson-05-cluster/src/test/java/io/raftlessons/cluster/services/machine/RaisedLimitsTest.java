package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.services.machine.ServiceMessages.run;
import static io.raftlessons.cluster.services.machine.ServiceMessages.setState;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.cluster.services.AttemptStart;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the default limits of one call and one object below rule level 0.17 and from it on. */
class RaisedLimitsTest {
  private final Replica replica = new Replica();

  @Test
  void recordsOfVersion016KeepTheirLimitsAndErrors() {
    use(RuleLevel.V0_9);
    String loop = callWithEntries(10_000);
    replica.tell(loop, run(0));
    assertThat(errorOf(loop))
        .isEqualTo(
            "the journal is full: it has 10000 entries. Divide the work among several calls");

    String chat = replica.callAndStart("Counter/a/add");
    assertThat(growTo(chat, 1 << 20)).isEqualTo(Status.OK);
    growTo(chat, (1 << 20) + 1);
    assertThat(errorOf(chat))
        .isEqualTo(
            "the state of Counter/a would be larger than 1048576 bytes; keep less in one object");
  }

  @Test
  void journalHolds50000Entries() {
    use(RuleLevel.V0_17);
    String loop = callWithEntries(50_000);
    replica.tell(loop, run(0));
    assertThat(errorOf(loop))
        .isEqualTo(
            "the journal is full: it has 50000 entries, and the limit is 50000. Divide the work among several calls");
  }

  @Test
  void objectHoldsFourMebibytes() {
    use(RuleLevel.V0_17);
    String chat = replica.callAndStart("Counter/a/add");
    assertThat(growTo(chat, 4 << 20)).isEqualTo(Status.OK);
    growTo(chat, (4 << 20) + 1);
    assertThat(errorOf(chat))
        .isEqualTo(
            "the state of Counter/a would have 4194305 bytes, but the limit is 4194304 bytes; keep less in one object");
  }

  @Test
  void limitsStayRaisedUnderALeaderThatHasNotLearnedTheLevel() throws IOException {
    use(RuleLevel.V0_9);
    String chat = replica.callAndStart("Counter/a/add");
    use(RuleLevel.V0_17);
    assertThat(growTo(chat, 2 << 20)).isEqualTo(Status.OK);

    Replica.restore(replica.machine, replica.snapshot());
    use(RuleLevel.V0_9);
    assertThat(growTo(chat, 3 << 20)).isEqualTo(Status.OK);
  }

  @Test
  void startsThatWaitForTheInvokerShareTheStateOfTheirObject() {
    use(RuleLevel.V0_17);
    growTo(replica.callAndStart("Counter/a/add"), 4 << 20);
    String reader = replica.call("Counter/a/get");
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    long before = threads.getCurrentThreadAllocatedBytes();
    AttemptStart start = replica.start(reader);
    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(1 << 20);
    assertThat(start.frames().size()).isGreaterThan(4 << 20);
  }

  @ParameterizedTest
  @CsvSource({"V0_9, 5, running", "V0_17, 4, scheduled"})
  void timeBeyondTheRangeOfALongIsInTheFutureFromVersion017(
      RuleLevel level, int entries, String activityOfCallee) throws IOException {
    use(level);
    long never = replica.time + Long.MAX_VALUE;
    String id = replica.callAndStart("Greeter/later");
    replica.tell(
        id, ServiceMessages.sleep(1, never), ServiceMessages.send(2, "Greeter/greet", never));
    Replica.restore(replica.machine, replica.snapshot());
    replica.passTo(replica.time + 1_000);

    assertThat(replica.journalSize(id)).isEqualTo(entries);
    assertThat(replica.machine.invocations(2))
        .extracting(Invocation::activity)
        .containsExactlyInAnyOrder("running", activityOfCallee);
  }

  private void use(RuleLevel level) {
    level.writeTo(replica.room).setRetention(60_000).setOutputBytes(1 << 20);
  }

  private String callWithEntries(int entries) {
    String id = replica.callAndStart("Greeter/greet");
    Frame[] steps = IntStream.range(1, entries).mapToObj(step -> run(step)).toArray(Frame[]::new);
    assertThat(replica.tell(id, steps).getStatus()).isEqualTo(Status.OK);
    return id;
  }

  private Status growTo(String id, int bytes) {
    int keyAndOverhead = 33;
    return replica.tell(id, setState("s", "x".repeat(bytes - keyAndOverhead))).getStatus();
  }

  private String errorOf(String id) {
    assertThat(replica.machine.output(id)).as("the output of the ended call").isPresent();
    return replica.outputOf(id).getFailure().getMessage();
  }
}
