package io.raftlessons.cluster.services.invoker;

import static io.raftlessons.cluster.services.machine.ServiceMessages.END;
import static io.raftlessons.cluster.services.machine.ServiceMessages.output;
import static io.raftlessons.cluster.services.machine.ServiceMessages.proposal;
import static io.raftlessons.cluster.services.machine.ServiceMessages.run;
import static io.raftlessons.cluster.services.machine.ServiceMessages.sleep;
import static io.raftlessons.cluster.services.machine.ServiceMessages.suspension;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.group.CallException.Outcome;
import io.raftlessons.cluster.services.invoker.ScriptedClient.ScriptedStream;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.wire.ServiceReply;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when attempts begin and end, with a real state machine. */
class InvokerTest {
  private final InvokerFixture test = new InvokerFixture();

  @Test
  void j5NextAttemptWaitsUntilEverythingOfTheLastOneIsApplied() {
    ScriptedStream first = test.callAndAccept();
    first.says(run(1), proposal(1, "r"));
    test.run();
    first.ends("reset");
    test.run();
    test.loop.advance(Duration.ofSeconds(5).toNanos());
    assertThat(test.service.streams).hasSize(1);

    test.settle();
    test.pass(Duration.ofSeconds(1));
    assertThat(test.service.streams).hasSize(2);
    assertThat(test.service.latest().typesReceived())
        .containsExactly(
            MessageType.START,
            MessageType.INPUT,
            MessageType.RUN,
            MessageType.completionOf(MessageType.RUN));
  }

  @Test
  void messagesOfAServiceNameTheDeploymentThatHasSentThem() {
    test.callAndAccept().says(output("hello"), END);
    test.run();
    assertThat(test.proposals.element().command().getTold().getDeployment()).isEqualTo("dp_1");
  }

  @Test
  void endOfAnInvocationSendsTheCommitIndexToTheFollowersAtOnce() {
    ScriptedStream stream = test.callAndAccept();
    assertThat(test.commitIndexSent).isZero();

    stream.says(output("hello"), END);
    test.settle();
    assertThat(test.commitIndexSent).isEqualTo(1);
  }

  @Test
  void j6LeadIsTheFirstCommandOfALeaderAndAttemptsWaitForIt() {
    test.loseLeadership();
    String id = test.call();
    assertThat(test.service.streams).isEmpty();

    test.begin(2);
    test.run();
    assertThat(test.service.streams).isEmpty();
    assertThat(test.proposals).hasSize(1);
    assertThat(test.proposals.getFirst().command().hasLead()).isTrue();
    assertThat(test.proposals.getFirst().command().getEpoch()).isEqualTo(2);

    test.settle();
    assertThat(test.service.latest().id).isEqualTo(id);
  }

  @Test
  void j6AttemptOfAnEarlierLeadershipAppendsNothing() {
    ScriptedStream old = test.callAndAccept();
    old.says(run(1)); // waits for other messages
    test.run();
    test.loseLeadership();
    assertThat(old.aborted).isTrue();

    test.begin(2);
    test.run();
    old.says(proposal(1, "old"));
    test.loop.advance(Duration.ofSeconds(1).toNanos());
    assertThat(test.proposals).hasSize(1);
    assertThat(test.proposals.getFirst().command().hasLead()).isTrue();
  }

  @Test
  void j6CommandOfAnEarlierEpochEndsTheAttempt() {
    ScriptedStream stream = test.callAndAccept();
    test.leadElsewhere(7);
    stream.says(output("late"), END);
    test.run();

    assertThat(test.applyNext().getStatus()).isEqualTo(ServiceReply.Status.STALE_EPOCH);
    test.settle();
    assertThat(test.journal(stream.id)).containsExactly("Input");
  }

  @Test
  void leadershipThatEndsDuringAnAttemptIsContinuedByTheNextLeader() {
    ScriptedStream first = test.callAndAccept();
    first.says(run(1), proposal(1, "r"));
    test.settle();
    first.says(output("lost"), END);
    test.run();
    test.loseLeadership();
    assertThat(test.proposals).isEmpty();

    test.lead(2);
    ScriptedStream second = test.service.latest();
    assertThat(second).isNotSameAs(first);
    assertThat(second.received).hasSize(4);
    second.answers(200).says(output("again"), END);
    test.settle();
    assertThat(test.output(first.id)).isEqualTo("again");
  }

  @Test
  void j17RefusedResultOfAClosureIsAppendedAgainByTheSameAttempt() {
    ScriptedStream stream = test.callAndAccept();
    for (Outcome refusal : List.of(Outcome.BUSY, Outcome.NOT_DONE)) {
      test.refusal = refusal;
      test.refusals = 3;
      stream.says(run(refusal.ordinal() + 1), proposal(refusal.ordinal() + 1, "r"));
      test.pass(Duration.ofSeconds(1));
    }

    assertThat(test.service.streams).containsExactly(stream);
    assertThat(test.journal(stream.id))
        .containsExactly("Input", "Run", "RunCompletion", "Run", "RunCompletion");
  }

  @Test
  void j6RefusedCommandIsNotAppendedAgainInTheNextEpoch() {
    ScriptedStream old = test.callAndAccept();
    test.refusals = 1;
    old.says(run(1), proposal(1, "old"));
    test.run();
    test.loseLeadership();
    test.lead(2);
    test.pass(Duration.ofSeconds(1));

    assertThat(test.journal(old.id)).containsExactly("Input");
  }

  @Test
  void attemptStartsAgainIfTheOutcomeOfItsCommandIsUnknown() {
    ScriptedStream first = test.callAndAccept();
    test.refusal = Outcome.PERHAPS_DONE;
    test.refusals = 1;
    first.says(output("refused"), END);
    test.pass(Duration.ofSeconds(1));

    assertThat(test.service.streams).hasSize(2);
    test.service.latest().answers(200).says(output("accepted"), END);
    test.settle();
    assertThat(test.output(first.id)).isEqualTo("accepted");
  }

  @Test
  void attemptStartsAgainIfTheBusyLeaderHasRefusedToNoteItsFailure() {
    test.call();
    test.refusals = 1;
    test.service.latest().ends("Connection refused");
    test.pass(Duration.ofSeconds(1));

    assertThat(test.service.streams).hasSize(2);
  }

  @Test
  void busyLeaderAppendsItsFirstCommandLater() {
    test.loseLeadership();
    String id = test.call();
    test.refusals = 3;
    test.lead(2);
    assertThat(test.service.streams).isEmpty();

    test.pass(Duration.ofSeconds(1));
    assertThat(test.service.latest().id).isEqualTo(id);
  }

  @Test
  void attemptsBeyondTheLimitOfTheirDeploymentFollowInOrder() {
    List<String> ids = test.fillSlots(70);
    assertThat(test.service.streams).hasSize(64);

    for (int i = 0; i < ids.size(); i++) {
      ScriptedStream stream = test.service.streams.get(i);
      assertThat(stream.id).isEqualTo(ids.get(i));
      stream.answers(200).says(output("done"), END);
      test.settle();
      assertThat(test.service.streams).hasSize(Math.min(ids.size(), 65 + i));
    }
    assertThat(ids).allSatisfy(id -> assertThat(test.output(id)).isEqualTo("done"));
  }

  @Test
  void attemptsThatWaitGiveTheirPlacesToNewOnes() {
    for (int i = 0; i < 64; i++) {
      ScriptedStream stream = test.callAndAccept();
      if (i > 0) {
        stream.says(sleep(1, test.millis() + 3_600_000));
      }
    }
    test.pass(Duration.ofSeconds(2));
    assertThat(test.service.streams).noneMatch(stream -> stream.requestEnded);

    String next = test.call();
    test.pass(Duration.ofSeconds(1));
    List<ScriptedStream> asked =
        test.service.streams.stream().filter(stream -> stream.requestEnded).toList();
    assertThat(asked).hasSize(1).doesNotContain(test.service.streams.get(0));

    asked.get(0).says(suspension(1));
    test.settle();
    assertThat(test.service.latest().id).isEqualTo(next);
  }

  @Test
  void invocationThatWaitsForAPlaceSaysSo() {
    for (int i = 0; i < 64; i++) {
      test.callAndAccept();
    }
    String waiting = test.call();
    test.pass(Duration.ofSeconds(11));
    assertThat(test.status(waiting).getLastError())
        .isEqualTo(
            "waits until one of the 64 calls that run in deployment dp_1 has ended or is suspended");
    assertThat(test.status(waiting).getFailures()).isZero();

    test.service.streams.get(0).says(output("done"), END);
    test.settle();
    assertThat(test.service.latest().id).isEqualTo(waiting);
    test.service.latest().answers(200).says(output("done"), END);
    test.settle();
    assertThat(test.output(waiting)).isEqualTo("done");
  }

  @Test
  void placesOfKilledInvocationsAreGivenToOthers() {
    List<String> ids = test.fillSlots(70);
    test.kill(ids.get(64)); // waits for a slot
    test.kill(ids.get(0));
    test.kill(ids.get(1));

    assertThat(test.service.streams).hasSize(66);
    assertThat(test.service.streams.get(64).id).isEqualTo(ids.get(65));
    assertThat(test.service.streams.get(65).id).isEqualTo(ids.get(66));
  }

  @Test
  void suspendedInvocationRunsAgainWhenItsTimerIsDue() {
    ScriptedStream first = test.callAndAccept();
    first.says(sleep(1, test.millis() + 30_000));
    test.settle();
    first.says(suspension(1));
    test.settle();
    assertThat(test.status(first.id).getStatus().name()).isEqualTo("SUSPENDED");

    test.pass(Duration.ofSeconds(29));
    assertThat(test.service.streams).hasSize(1);
    test.pass(Duration.ofSeconds(2));
    assertThat(test.service.streams).hasSize(2);
    assertThat(test.service.latest().typesReceived())
        .endsWith(MessageType.SLEEP, MessageType.completionOf(MessageType.SLEEP));
  }

  @Test
  void sleepOfThreeCenturiesAppendsNoCommandWhileItLasts() {
    test.callAndAccept().says(sleep(1, test.millis() + Duration.ofDays(300 * 365).toMillis()));
    test.settle();

    test.loop.advance(Duration.ofSeconds(5).toNanos());
    assertThat(test.proposals).isEmpty();
  }

  @Test
  void closedInvokerCutsItsStreamsAndOpensNoOthers() {
    ScriptedStream stream = test.callAndAccept();
    test.close();
    test.call();

    assertThat(stream.aborted).isTrue();
    assertThat(test.service.streams).hasSize(1);
  }
}
