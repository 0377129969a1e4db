package io.raftlessons.cluster.services.invoker;

import static io.raftlessons.cluster.services.machine.ServiceMessages.END;
import static io.raftlessons.cluster.services.machine.ServiceMessages.error;
import static io.raftlessons.cluster.services.machine.ServiceMessages.output;
import static io.raftlessons.cluster.services.machine.ServiceMessages.proposal;
import static io.raftlessons.cluster.services.machine.ServiceMessages.run;
import static io.raftlessons.cluster.services.machine.ServiceMessages.sleep;
import static io.raftlessons.cluster.services.machine.ServiceMessages.suspension;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.google.protobuf.ByteString;
import io.raftlessons.cluster.group.CallException.Outcome;
import io.raftlessons.cluster.services.invoker.ScriptedClient.ScriptedStream;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.wire.Handler;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.runtime.CapturedLog;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests one attempt against a service that keeps to the protocol, and against others. */
class AttemptTest {
  private static final int RUN_COMPLETION = MessageType.completionOf(MessageType.RUN);

  /** The largest command that a leader accepts: 1 MiB and 64 KiB. */
  private static final int MAX_COMMAND_BYTES = (1 << 20) + (1 << 16);

  private final InvokerFixture test = new InvokerFixture();

  @Test
  void plainCallNeedsOneCommandOfTheLeader() {
    ScriptedStream stream = test.callAndAccept();
    assertThat(stream.typesReceived()).containsExactly(MessageType.START, MessageType.INPUT);

    stream.says(output("hello"), END);
    test.run();
    assertThat(test.proposals).hasSize(1);
    test.settle();

    assertThat(test.output(stream.id)).isEqualTo("hello");
    assertThat(stream.requestEnded).isTrue();
    assertThat(stream.aborted).isFalse();
  }

  @Test
  void j1ServiceGetsTheResultOfItsClosureOnlyWhenTheLogHasIt() {
    ScriptedStream stream = test.callAndAccept();
    stream.says(run(1), proposal(1, "r"));
    test.run();

    assertThat(test.proposals).hasSize(1);
    assertThat(stream.typesReceived()).doesNotContain(RUN_COMPLETION);
    assertThat(test.journal(stream.id)).containsExactly("Input");

    test.settle();
    assertThat(stream.typesReceived()).endsWith(RUN_COMPLETION);
    assertThat(test.journal(stream.id)).containsExactly("Input", "Run", "RunCompletion");
  }

  @Test
  void serviceWithoutStreamsGetsTheResultOfItsStepInTheNextRequest() {
    InvokerFixture serverless =
        new InvokerFixture(Handler.newBuilder().setName("greet").build(), true);
    ScriptedStream first = serverless.callAndAccept();
    assertThat(first.requestEnded).isTrue();

    first.says(run(1), proposal(1, "stored"), suspension(1));
    serverless.settle();
    ScriptedStream second = serverless.service.latest().answers(200);
    assertThat(second.typesReceived()).endsWith(MessageType.RUN, RUN_COMPLETION);
    second.says(output("done"), END);
    serverless.settle();
    assertThat(serverless.output(second.id)).isEqualTo("done");
  }

  @Test
  void j8RequestEndsAtOnceOnAnyStatusBut200() {
    String id = test.call();
    ScriptedStream stream = test.service.latest().answers(404);
    test.run();

    assertThat(stream.requestEnded).isTrue();
    test.settle();
    assertThat(test.status(id).getLastError()).contains("HTTP status 404");
    assertThat(test.status(id).getFailures()).isEqualTo(1);
  }

  @Test
  void j9SilentServiceIsAskedToSuspendAndThenCut() {
    ScriptedStream stream = test.callAndAccept();

    test.pass(Duration.ofSeconds(59));
    assertThat(stream.requestEnded).isFalse();
    test.pass(Duration.ofSeconds(2));
    assertThat(stream.requestEnded).isTrue();

    test.pass(Duration.ofSeconds(598));
    assertThat(stream.aborted).isFalse();
    test.pass(Duration.ofSeconds(2));
    assertThat(stream.aborted).isTrue();
    assertThat(test.status(stream.id).getLastError()).contains("no message for 600 s");
  }

  @Test
  void j9TimesOfTheHandlerReplaceTheDefaults() {
    InvokerFixture impatient =
        new InvokerFixture(
            Handler.newBuilder()
                .setName("greet")
                .setInactivityTimeout(3_000)
                .setAbortTimeout(5_000)
                .build());
    ScriptedStream stream = impatient.callAndAccept();

    impatient.pass(Duration.ofMillis(2_900));
    assertThat(stream.requestEnded).isFalse();
    impatient.pass(Duration.ofMillis(200));
    assertThat(stream.requestEnded).isTrue();
    impatient.pass(Duration.ofMillis(5_000));
    assertThat(stream.aborted).isTrue();
  }

  @Test
  void handlerWithTheLongestTimeoutsOfTheSdksIsCalled() {
    InvokerFixture patient =
        new InvokerFixture(
            Handler.newBuilder()
                .setName("greet")
                .setInactivityTimeout(Long.MAX_VALUE)
                .setAbortTimeout(Long.MAX_VALUE)
                .build());
    ScriptedStream stream = patient.callAndAccept();

    patient.pass(Duration.ofMinutes(15));
    assertThat(stream.requestEnded).isFalse();
    assertThat(stream.aborted).isFalse();
  }

  @Test
  void j9EachMessageOfTheServiceProlongsTheTime() {
    ScriptedStream stream = test.callAndAccept();
    test.pass(Duration.ofSeconds(50));
    stream.says(sleep(1, test.millis() + 3_600_000));
    test.pass(Duration.ofSeconds(50));
    assertThat(stream.requestEnded).isFalse();
    test.pass(Duration.ofSeconds(11));
    assertThat(stream.requestEnded).isTrue();
  }

  @Test
  void deploymentThatAnswersNoCallGetsOneWarningAfterAMinute() {
    try (CapturedLog log = warnings()) {
      ScriptedStream stream = test.callAndAccept();
      test.callAndAccept();
      test.pass(Duration.ofSeconds(12));
      assertThat(test.status(stream.id).getLastError()).contains("has not answered", "Node 22");
      assertThat(test.status(stream.id).getFailures()).isZero();
      assertThat(log.messages()).isEmpty();

      test.pass(Duration.ofSeconds(50));
      assertThat(log.messages())
          .singleElement()
          .asString()
          .contains("has not answered /invoke/Greeter/greet for 60 s", "Node 22");
    }
  }

  @Test
  void slowHandlerOfADeploymentThatHasAnsweredGetsNoWarning() {
    try (CapturedLog log = warnings()) {
      test.callAndAccept().says(run(1));
      ScriptedStream slow = test.callAndAccept();
      test.pass(Duration.ofSeconds(62));
      assertThat(test.status(slow.id).getLastError()).endsWith("may still be working");
      assertThat(log.messages()).isEmpty();
    }
  }

  private static CapturedLog warnings() {
    return new CapturedLog(Attempt.class.getPackageName()).muted().atLevel(Level.WARN);
  }

  @Test
  void j10StreamThatEndsWithoutALastMessageIsAFailedAttempt() {
    ScriptedStream first = test.callAndAccept();
    first.says(run(1), proposal(1, "r"));
    test.settle();
    first.ends("");
    test.settle();
    assertThat(test.status(first.id).getLastError())
        .isEqualTo("the service ended the stream without Suspension, Error or End");

    test.pass(Duration.ofMillis(600));
    ScriptedStream second = test.service.latest();
    assertThat(second).isNotSameAs(first);
    assertThat(second.typesReceived())
        .containsExactly(MessageType.START, MessageType.INPUT, MessageType.RUN, RUN_COMPLETION);
  }

  @Test
  void j10ConnectionThatFailsIsAFailedAttempt() {
    String id = test.call();
    test.service.latest().ends("Connection refused");
    test.settle();

    assertThat(test.status(id).getLastError())
        .isEqualTo("the connection to the service failed: Connection refused");
    test.pass(Duration.ofMillis(600));
    assertThat(test.service.streams).hasSize(2);
  }

  @Test
  void errorOfTheServiceIsShownAndItsDelayIsKept() {
    ScriptedStream stream = test.callAndAccept();
    stream.says(error("no money"));
    stream.ends("");
    test.settle();

    assertThat(test.status(stream.id).getLastError()).isEqualTo("no money");
    assertThat(test.status(stream.id).getFailures()).isEqualTo(1);
    assertThat(test.service.streams).hasSize(1);
    test.pass(Duration.ofMillis(600));
    assertThat(test.service.streams).hasSize(2);
  }

  @Test
  void messagesThatNeedNoAnswerShareACommand() {
    ScriptedStream stream = test.callAndAccept();
    stream.says(run(1));
    test.run();
    stream.says(run(2));
    test.run();
    assertThat(test.proposals).isEmpty();

    test.loop.advance(AttemptOptions.DEFAULTS.collect().toNanos());
    assertThat(test.proposals).hasSize(1);
    test.settle();
    assertThat(test.journal(stream.id)).containsExactly("Input", "Run", "Run");
  }

  @Test
  void endThatFollowsTheOutputOneSecondLaterSharesItsCommand() {
    ScriptedStream stream = test.callAndAccept();
    stream.says(run(1), output("hello"));
    test.run();
    test.loop.advance(Duration.ofSeconds(1).toNanos());
    assertThat(test.proposals).isEmpty();

    stream.says(END);
    test.run();
    assertThat(test.proposals).hasSize(1);
    test.settle();
    assertThat(test.output(stream.id)).isEqualTo("hello");
  }

  @Test
  void nothingIsAppendedAfterACommandWithAnUnknownOutcome() {
    ScriptedStream stream = test.callAndAccept();
    test.refusal = Outcome.PERHAPS_DONE;
    test.refusals = 1;
    stream.says(sleep(1, 0));
    stream.says(output("done"), END);
    test.settle();

    assertThat(test.journal(stream.id)).as("the Sleep is missing").containsExactly("Input");
    assertThat(stream.aborted).isTrue();
  }

  @Test
  void nextCommandWaitsUntilTheLastOneIsApplied() {
    ScriptedStream stream = test.callAndAccept();
    stream.says(sleep(1, 5_000_000));
    stream.says(sleep(2, 5_000_000));
    stream.says(sleep(3, 5_000_000));
    test.run();
    assertThat(test.proposals).hasSize(1);

    test.applyNext();
    test.run();
    assertThat(test.proposals).hasSize(1);
    test.settle();
    assertThat(test.journal(stream.id)).containsExactly("Input", "Sleep", "Sleep", "Sleep");
  }

  @Test
  void largeMessagesAreAppendedInCommandsThatTheLeaderAccepts() {
    ScriptedStream stream = test.callAndAccept();
    String large = "x".repeat(700_000);
    stream.says(run(1), output(large));
    stream.says(run(2), output(large), END);
    test.run();

    int commands = 0;
    while (!test.proposals.isEmpty()) {
      ServiceCommand command = test.proposals.getFirst().command();
      assertThat(command.getSerializedSize()).isLessThan(MAX_COMMAND_BYTES - 1_000);
      test.applyNext();
      test.run();
      commands++;
    }
    assertThat(commands).isEqualTo(2);
  }

  @Test
  void nothingMoreIsReadFromAServiceThatSendsFasterThanTheLogAccepts() {
    ScriptedStream stream = test.callAndAccept();
    int parts = 0;
    do {
      parts++;
      stream.says(run(parts), proposal(parts, "x".repeat(100_000)));
      test.run();
      assertThat(parts).as("parts of 100 kB that are kept in memory").isLessThan(50);
    } while (stream.unread == 0);

    test.settle();
    assertThat(stream.unread).isZero();
  }

  @Test
  void outputOfEightMebibytesPassesTheLogInParts() {
    ScriptedStream stream = test.callAndAccept();
    String large = "x".repeat((8 << 20) - 100);
    stream.says(output(large), END);
    test.run();
    while (!test.proposals.isEmpty()) {
      assertThat(test.proposals.getFirst().command().getSerializedSize())
          .isLessThan(MAX_COMMAND_BYTES - 1_000);
      test.applyNext();
      test.run();
    }
    assertThat(test.output(stream.id)).isEqualTo(large);
  }

  @Test
  void beginningOfALongMessageIsAppendedBeforeItsEndArrives() {
    ScriptedStream stream = test.callAndAccept();
    ByteString message = output("x".repeat(3 << 20)).toBytes();
    stream.says(message.substring(0, 2 << 20));
    test.settle();
    assertThat(test.status(stream.id).getPartial().size()).isEqualTo(2 << 20);

    stream.ends("connection reset");
    test.settle();
    assertThat(test.status(stream.id).getPartial().size()).isZero();
  }

  @Test
  void messageLongerThanTheLimitEndsTheCall() {
    ScriptedStream stream = test.callAndAccept();
    stream.says(ByteString.copyFrom(new byte[] {4, 1, 0, 0, 0x7f, 0, 0, 0}));
    test.settle();

    assertThat(stream.aborted).isTrue();
    assertThat(test.failure(stream.id).getCode()).isEqualTo(413);
    assertThat(test.failure(stream.id).getMessage())
        .startsWith("the service sent a message of 2130706432 bytes; at most ");
  }

  @Test
  void answerOfAnotherServerIsAFailedAttempt() {
    ScriptedStream stream = test.callAndAccept();
    stream.says(ByteString.copyFromUtf8("<html>It works!</html>"));
    test.settle();

    assertThat(stream.aborted).isTrue();
    assertThat(test.status(stream.id).getLastError())
        .isEqualTo("the server at this URI is no service with a Restate SDK");
  }

  @Test
  void notificationFromAServiceIsAFailedAttempt() {
    ScriptedStream stream = test.callAndAccept();
    stream.says(run(1), new Frame(RUN_COMPLETION, 0, ByteString.EMPTY), output("forged"), END);
    test.settle();

    assertThat(stream.aborted).isTrue();
    assertThat(test.status(stream.id).getLastError()).contains("a message of type 0x8011");
    assertThat(test.journal(stream.id)).containsExactly("Input", "Run");
  }

  @Test
  void garbageInsideAMessageIsAFailedAttempt() {
    ScriptedStream stream = test.callAndAccept();
    stream.says(new Frame(MessageType.SLEEP, 0, ByteString.copyFromUtf8("\u0001\u0002garbage")));
    test.settle();

    assertThat(stream.aborted).isTrue();
    assertThat(test.status(stream.id).getLastError()).contains("cannot be read");
    test.pass(Duration.ofMillis(600));
    assertThat(test.service.streams).hasSize(2);
  }

  @Test
  void messagesAfterTheLastOneAreIgnored() {
    ScriptedStream stream = test.callAndAccept();
    stream.says(output("one"), END, output("two"), END);
    stream.says(output("three"), END);
    stream.ends("");
    test.settle();

    assertThat(test.output(stream.id)).isEqualTo("one");
    assertThat(stream.unread).isZero();
  }

  @Test
  void streamThatStaysOpenAfterTheLastMessageIsCut() {
    ScriptedStream open = test.callAndAccept();
    open.says(output("done"), END);
    test.settle();
    assertThat(test.output(open.id)).isEqualTo("done");

    ScriptedStream ended = test.callAndAccept();
    ended.says(output("done"), END);
    ended.ends("");
    test.pass(Duration.ofSeconds(9));
    assertThat(open.aborted).isFalse();
    test.pass(Duration.ofSeconds(2));
    assertThat(open.aborted).isTrue();
    assertThat(ended.aborted).isFalse();
  }

  @Test
  void messageThatArrivesInPiecesIsReadAsOne() {
    ScriptedStream stream = test.callAndAccept();
    ByteString bytes = output("in pieces").toBytes().concat(END.toBytes());
    for (int i = 0; i < bytes.size(); i++) {
      stream.says(bytes.substring(i, i + 1));
      test.run();
    }
    test.settle();
    assertThat(test.output(stream.id)).isEqualTo("in pieces");
  }

  @Test
  void killedInvocationIsCutAtTheService() {
    ScriptedStream stream = test.callAndAccept();
    stream.says(run(1));
    test.run();
    test.kill(stream.id);
    test.pass(Duration.ofSeconds(1));

    assertThat(stream.aborted).isTrue();
    assertThat(test.service.streams).hasSize(1);
  }
}
