package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.services.machine.ServiceMessages.CANCEL;
import static io.raftlessons.cluster.services.machine.ServiceMessages.END;
import static io.raftlessons.cluster.services.machine.ServiceMessages.error;
import static io.raftlessons.cluster.services.machine.ServiceMessages.output;
import static io.raftlessons.cluster.services.machine.ServiceMessages.proposal;
import static io.raftlessons.cluster.services.machine.ServiceMessages.run;
import static io.raftlessons.cluster.services.machine.ServiceMessages.setState;
import static io.raftlessons.cluster.services.machine.ServiceMessages.sleep;
import static io.raftlessons.cluster.services.machine.ServiceMessages.suspension;
import static io.raftlessons.course.Expectations.expect;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.services.AttemptStart;
import io.raftlessons.cluster.services.ServiceEvent;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.Completion;
import io.raftlessons.cluster.services.protocol.wire.Start;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.replication.keyvalue.PersistentMap;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The rules of the journal that the state machine is responsible for. */
class JournalRulesTest {
  private final Replica replica = new Replica();

  @Test
  void j1ResultOfAClosureIsSentWhenItIsInTheJournal() {
    String id = replica.begin("Greeter/greet");
    replica.tell(id, run(1));
    assertThat(replica.takeNotified(id)).isEmpty();

    replica.tell(id, proposal(1, "drawn"));
    List<Frame> notified = replica.takeNotified(id);
    assertThat(notified).extracting(JournalRulesTest::result).containsExactly("drawn");
    assertThat(journal(replica.machine.start(id).orElseThrow())).endsWith(notified.get(0));
  }

  @Test
  void j2ReplayRepeatsEveryByteAndTheStateContainsOwnWrites() {
    String id = replica.begin("Counter/visits/add");
    // Field 99 is unknown to this server.
    Frame unknownField =
        new Frame(MessageType.RUN, 0, run(1).content().concat(ByteString.fromHex("9a0603616263")));
    replica.tell(id, unknownField, proposal(1, "a"), setState("count", "7"));
    replica.fail(id, "connection reset");
    replica.passTo(replica.nextDue);

    AttemptStart second = replica.start(id);
    List<Frame> journal = journal(second);
    assertThat(journal).hasSize(4).contains(unknownField, setState("count", "7"));
    assertThat(journal.get(2).type()).isEqualTo(MessageType.completionOf(MessageType.RUN));
    Start start = Replica.startMessage(second);
    assertThat(start.getKnownEntries()).isEqualTo(4);
    assertThat(start.getStateMap(0).getValue().toStringUtf8()).isEqualTo("7");
  }

  @Points(1)
  @Exercise("5.6")
  @Rule("JN-3")
  @Bugs("J03")
  @Test
  void j3SecondResultOfAClosureIsDropped() {
    String id = replica.begin("Greeter/greet");
    replica.tell(id, run(1), proposal(1, "first"));
    var notified = replica.takeNotified(id);
    HarmlessFailure.throwIf(
        notified.isEmpty(),
        "The closure has no result yet. The partition dropped its first result, but must accept it.");
    expect(
        "A closure proposed its first result.", "The number of notifications", notified.size(), 1);

    replica.tell(id, proposal(1, "second"));
    String situation = "A closure with the result \"first\" proposed the result \"second\".";
    expect(situation, "The number of new notifications", replica.takeNotified(id).size(), 0);
    expect(
        situation,
        "Its result in the journal",
        result(journal(replica.machine.start(id).orElseThrow()).get(2)),
        "first");
    SuspensionRules rules = TestedServices.RULES.create();
    PersistentMap<String, Integer> arrived =
        PersistentMap.<String, Integer>empty().with("a", 2).with("c", 4);
    String got = "The journal has results for a and c.";
    expect(got, "The result of accepts for a", rules.accepts(arrived, "a"), false);
    expect(got, "The result of accepts for c", rules.accepts(arrived, "c"), false);
    HarmlessFailure.throwIf(
        !rules.accepts(arrived, "b"),
        got + " The partition dropped the first result for b, but must accept it.");
  }

  @Points(2)
  @Exercise("5.6")
  @Rule("JN-4")
  @Bugs("J04")
  @Test
  void j4SuspensionIsOverIfTheResultHasArrivedAfterTheLastEntryThatWasSent() {
    String id = replica.begin("Greeter/greet");
    // The leader has ended its half of the stream, so the service does not get the result.
    replica.requestEnded = true;
    replica.tell(id, run(1), proposal(1, "a"));
    replica.takeReady();

    replica.tell(id, suspension(1));
    String situation =
        "A handler suspended itself for a result that had arrived, but was not sent to it.";
    expect(situation, "Its status", replica.statusOf(id).getStatus().name(), "READY");
    expect(situation, "The list of invocations that continue", replica.takeReady(), List.of(id));

    PersistentMap<String, Integer> arrived = PersistentMap.<String, Integer>empty().with("a", 3);
    assertThat(TestedServices.RULES.create().isOver(arrived, List.of("a"), 3))
        .withFailMessage(
            "The service knows entries 0 to 2, and the awaited result is entry 3. The suspension must be over.")
        .isTrue();
    checkSuspensionFor(List.of("a", "b", "c"), true);
    checkSuspensionFor(List.of("c", "b", "a"), true);
    checkSuspensionFor(List.of("a", "c"), false);
  }

  private static void checkSuspensionFor(List<String> awaited, boolean isOver) {
    PersistentMap<String, Integer> arrived =
        PersistentMap.<String, Integer>empty().with("a", 2).with("b", 5);
    expect(
        "The service knows entries 0 to 2, and waits for any of "
            + awaited
            + ".\nResult a is entry 2, b is entry 5, and c has not arrived.",
        "The result of isOver",
        TestedServices.RULES.create().isOver(arrived, awaited, 3),
        isOver);
  }

  @Points(1)
  @Exercise("5.6")
  @Rule("JN-4")
  @Bugs("J04-cancel")
  @Test
  void j4CancellationThatTheServiceHasSeenDoesNotWakeItAgain() {
    String id = replica.begin("Greeter/greet");
    replica.signal(id, CANCEL.toByteString());
    replica.takeReady();

    // The handler catches the cancellation and goes on.
    replica.tell(id, sleep(1, replica.time + 5_000), suspension(1));
    String situation = "A handler caught a cancellation, and then suspended itself for a sleep.";
    expect(situation, "The list of invocations that continue", replica.takeReady(), List.of());
    expect(situation, "Its status", replica.statusOf(id).getStatus().name(), "SUSPENDED");

    replica.signal(id, CANCEL.toByteString());
    expect(
        "A suspended handler got a second cancellation.",
        "The list of invocations that continue",
        replica.takeReady(),
        List.of(id));
    assertThat(TestedServices.RULES.create().wakes(List.of("a"), "b"))
        .withFailMessage(
            "A handler waits for result a, and result b arrives. The handler must stay suspended.")
        .isFalse();
    expect(
        "A handler waits for any of the results a, b and c, and result b arrives.",
        "The result of wakes",
        TestedServices.RULES.create().wakes(List.of("a", "b", "c"), "b"),
        true);
  }

  @Test
  void j5MessagesOfAnOlderAttemptAreDropped() {
    String id = replica.begin("Counter/visits/add");
    replica.fail(id, "connection reset");
    assertThat(replica.apply(replica.told(id, 1, 1, setState("count", "1"))).getStatus())
        .isEqualTo(Status.INVALID);
    replica.passTo(replica.nextDue);
    assertThat(replica.apply(replica.told(id, 1, 1, setState("count", "1"))).getStatus())
        .isEqualTo(Status.INVALID);

    replica.start(id);
    replica.tell(id, run(1));
    assertThat(replica.apply(replica.told(id, 1, 1, setState("count", "1"))).getStatus())
        .isEqualTo(Status.INVALID);
    assertThat(replica.machine.invocation(id).orElseThrow().journal().entries())
        .extracting(entry -> MessageType.nameOf(entry.value().type()))
        .containsExactly("Input", "Run");
  }

  @Test
  void j6CommandsOfAnOlderLeaderAreDropped() {
    String id = replica.begin("Counter/visits/add");
    replica.lead(2);
    replica.start(id);
    replica.epoch = 1;
    assertThat(replica.apply(replica.told(id, 1, 1, output("old"), END)).getStatus())
        .isEqualTo(Status.STALE_EPOCH);
    assertThat(replica.lead(1).getStatus()).isEqualTo(Status.STALE_EPOCH);

    replica.epoch = 2;
    replica.apply(replica.told(id, 1, 1, output("new"), END));
    assertThat(replica.textOf(id)).isEqualTo("new");
  }

  @Test
  void j6NewLeaderGetsAllInvocationsThatCanRun() {
    String running = replica.begin("Greeter/greet");
    String suspended = replica.begin("Greeter/greet");
    replica.tell(suspended, sleep(1, replica.time + 60_000), suspension(1));
    String failed = replica.begin("Greeter/greet");
    replica.fail(failed, "connection reset");
    replica.events.clear();

    replica.lead(2);
    assertThat(replica.events).contains(new ServiceEvent.Led(2, List.of(running)));
  }

  @Test
  void j7FailuresCountSinceTheLastStoredEntry() {
    String id = replica.begin("Greeter/greet");
    replica.tell(id, run(1));
    long stored = replica.time;
    for (int failures = 1; failures <= 3; failures++) {
      replica.tell(id, error("the card reader is off"));
      replica.passTo(replica.nextDue);
      Start start = Replica.startMessage(replica.start(id));
      assertThat(start.getRetryCountSinceLastStoredEntry()).isEqualTo(failures);
      assertThat(start.getDurationSinceLastStoredEntry()).isEqualTo(replica.time - stored);
    }
    replica.tell(id, proposal(1, "paid"), run(2));
    replica.tell(id, error("the printer is off"));
    assertThat(replica.statusOf(id).getFailures()).isEqualTo(1);
  }

  private static List<Frame> journal(AttemptStart start) {
    List<Frame> frames = Replica.frames(start);
    return frames.subList(1, frames.size());
  }

  private static String result(Frame completion) {
    return Replica.parse(Completion.getDefaultInstance(), completion.content())
        .getValue()
        .getContent()
        .toStringUtf8();
  }
}
