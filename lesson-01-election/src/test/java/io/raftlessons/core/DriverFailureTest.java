package io.raftlessons.core;

import static io.raftlessons.core.CoreFixture.MS;
import static io.raftlessons.core.CoreFixture.heartbeat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.runtime.CapturedLog;
import io.raftlessons.runtime.Undeclared;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Tests how the driver reacts when the disk hangs or fails, or when a part throws. */
class DriverFailureTest extends DriverFixture {
  /** A leader whose disk hangs must step down so that another server can lead. */
  @Nested
  class HungSync {
    @BeforeEach
    void beat() {
      part.onTime =
          step -> {
            part.wakeAt = step.now() + 10 * MS;
            if (step.role() == Role.LEADER) {
              step.sendNow("heartbeat", body());
            }
          };
      part.wakeAt = host.raft().now();
    }

    @Test
    void leaderWithHungSyncStepsDownAfterTwentyElectionTimeouts() {
      lead();
      write("a");
      host.advance(2999);
      assertThat(core.role()).isEqualTo(Role.LEADER);
      assertThat(journal).contains("send heartbeat");

      journal.clear();
      host.advance(20);
      assertThat(core.role()).isEqualTo(Role.FOLLOWER);
      assertThat(inputs).contains("hung sync");
      host.advance(1000);
      assertThat(journal).isEmpty();
      assertThat(failures).isEmpty();
    }

    /** The time of each sync is measured from its own start. */
    @Test
    void manySlowSyncsInARowDoNotDeposeTheLeader() {
      lead();
      write("a");
      for (int i = 0; i < 3; i++) {
        host.advance(1400);
        write("b");
        host.advance(1400);
        endSync();
      }
      assertThat(core.role()).isEqualTo(Role.LEADER);
    }

    @Test
    void followerWithHungSyncSendsItsRepliesAfterTheSync() {
      part.onMessage = (step, message) -> step.sendAfterSync("reply", body());
      write("a");
      host.advance(3000);
      host.deliver(heartbeat("s2", 1));
      assertThat(core.leader()).isEqualTo("s2");
      assertThat(inputs).doesNotContain("hung sync");
      assertThat(journal).isEmpty();
      endSync();
      assertThat(journal).containsExactly("write a", "sync log", "send reply", "persisted a");
    }
  }

  @Nested
  class SlowDisk {
    @BeforeEach
    void answerEachMessage() {
      part.onTime = step -> part.wakeAt = step.now() + 10 * MS;
      part.wakeAt = host.raft().now();
      part.onMessage = (step, message) -> step.sendAfterSync("reply", body());
    }

    @Test
    void followerWithSlowDiskAnswersAHeartbeatAtOnce() {
      write("a");
      host.advance(200);
      host.deliver(heartbeat("s2", 1));
      assertThat(journal).containsExactly("send reply");
    }

    @Test
    void followerWithSlowDiskSendsNothingBeforeItsTermIsOnDisk() {
      host.deliver(heartbeat("s2", 2));
      write("a"); // the sync in flight covers the term, the next one this entry
      host.advance(200);
      host.deliver(heartbeat("s2", 2));
      assertThat(journal).isEmpty();
    }
  }

  /** After a failed sync the content of the disk is unknown, so the server must not go on. */
  @Nested
  class FailedStore {
    @Test
    void nothingIsSentOrWrittenAfterAFailedSync() {
      part.onMessage = (step, message) -> step.sendNow("reply", body());
      brokenCall = "sync log";
      step(
          s -> {
            s.emit(new LogWrite("a"));
            s.sendAfterSync("s2", body());
          });
      write("b");
      endSync();
      assertThat(journal).containsExactly("write a", "observer notified");
      assertThat(failures).singleElement().isInstanceOf(IOException.class);

      brokenCall = "";
      host.deliver(heartbeat("s2", 1));
      write("c");
      host.advance(1000);
      host.settle();
      assertThat(journal).containsExactly("write a", "observer notified");
      assertThat(failures).hasSize(1);
    }

    @Test
    void failedWriteIsNotSynced() {
      brokenCall = "write b";
      step(
          s -> {
            s.emit(new LogWrite("a"));
            s.emit(new LogWrite("b"));
          });
      endSync();
      assertThat(journal).containsExactly("write a", "observer notified");
      assertThat(failures).hasSize(1);
    }

    @Test
    void syncThatEndsAfterAFailureIsIgnored() {
      step(
          s -> {
            s.emit(new LogWrite("a"));
            s.sendAfterSync("s2", body());
          });
      step(s -> s.emit(new Unknown()));
      assertThat(failures).hasSize(1);
      endSync();
      assertThat(journal).containsExactly("observer notified", "write a", "sync log");
    }

    @Test
    void onlyTheFirstFailureIsReported() {
      brokenCall = "sync log";
      write("a");
      step(s -> s.emit(new Unknown()));
      endSync();
      assertThat(failures).singleElement().isInstanceOf(IllegalStateException.class);
    }
  }

  /**
   * After an error the state of the core may be ahead of the disk and of the messages that were
   * sent.
   */
  @Nested
  class Errors {
    private final OutOfMemoryError noMemory = new OutOfMemoryError("injected");

    private void throwsWhen(boolean now) {
      if (now) {
        throw noMemory;
      }
    }

    private void stoppedAtOnce() {
      assertThat(failures).containsExactly(noMemory);
      journal.clear();
      host.deliver(heartbeat("s2", 1));
      step(s -> s.sendNow("s3", body()));
      host.advance(1000);
      host.settle();
      assertThat(journal).isEmpty();
      assertThat(failures).containsExactly(noMemory);
    }

    @Test
    void anErrorBetweenAStepAndItsWritesStopsTheServer() {
      onStepped = effects -> throwsWhen(!effects.of(LogWrite.class).isEmpty());
      step(
          s -> {
            s.emit(new LogWrite("a"));
            s.sendAfterSync("s2", body());
          });
      assertThat(journal).containsExactly("observer notified");
      stoppedAtOnce();
    }

    @Test
    void anErrorWhileAMessageIsSentStopsTheServer() {
      host.onSend = message -> throwsWhen(true);
      step(
          s -> {
            s.emit(new LogWrite("a"));
            s.sendNow("s2", body());
          });
      assertThat(journal).containsExactly("observer notified");
      stoppedAtOnce();
    }

    @Test
    void exceptionsWhileMessagesAreSentLoseThemWithOneWarning() {
      host.onSend =
          message -> {
            throw Undeclared.raise(new IOException("the queue is full"));
          };
      try (CapturedLog log = new CapturedLog(SendGuard.class).muted()) {
        step(
            s -> {
              s.emit(new LogWrite("a"));
              s.sendNow("s2", body());
              s.sendAfterSync("s3", body());
            });
        host.settle();
        assertThat(log.warnings()).singleElement().asString().contains("s2", "Transport.send");
      }
      assertThat(failures).isEmpty();
    }

    @Test
    void anErrorOutsideOfAStepStopsTheServer() {
      driver.raftLoop().execute(() -> throwsWhen(true));
      assertThatThrownBy(() -> host.raft().run()).isSameAs(noMemory);
      stoppedAtOnce();
    }

    @Test
    void anErrorOnAnotherLoopStopsTheServer() {
      driver.failStop(host.loop("apply")).schedule(0, () -> throwsWhen(true));
      assertThatThrownBy(() -> host.loop("apply").run()).isSameAs(noMemory);
      host.raft().run();
      stoppedAtOnce();
    }

    @Test
    void anErrorOfAStoreStopsTheServer() {
      write("a");
      onWrite = () -> throwsWhen(true);
      host.io().run();
      host.raft().run();
      stoppedAtOnce();
    }

    /** The callback fails all pending futures, which needs memory, so it may throw, too. */
    @Test
    void failureIsReportedAgainIfTheCallbackThrows() {
      onFailure = () -> throwsWhen(failures.size() < 3);
      assertThatThrownBy(() -> step(s -> throwsWhen(true))).isSameAs(noMemory);
      assertThat(failures).hasSize(1);
      assertThatThrownBy(() -> host.deliver(heartbeat("s2", 1))).isSameAs(noMemory);
      assertThat(failures).hasSize(2);
      host.advance(1000);
      assertThat(failures).containsExactly(noMemory, noMemory, noMemory);
      assertThat(journal).containsExactly("observer notified");
    }
  }

  @Nested
  class Contradictions {
    @Test
    void effectWithoutHandlerStopsTheServer() {
      step(s -> s.emit(new Unknown()));
      assertThat(failures).singleElement().asString().contains("Unknown");
      assertThat(host.raft().alarms()).isZero();
    }

    @Test
    void writeWithoutStoreStopsTheServerBeforeAnythingIsSent() {
      step(
          s -> {
            s.sendNow("s2", body());
            s.emit(new UnknownWrite());
          });
      assertThat(failures).singleElement().asString().contains("UnknownWrite");
      assertThat(journal).containsExactly("observer notified");
    }

    @Test
    void exceptionInAPartStopsTheServer() {
      step(
          s -> {
            throw new UncheckedIOException(new IOException("from a part"));
          });
      step(s -> s.sendNow("s2", body()));
      assertThat(failures).singleElement().isInstanceOf(UncheckedIOException.class);
      assertThat(journal).containsExactly("observer notified");
    }

    @Test
    void failedAssertionInAPartStopsTheServer() {
      step(
          s -> {
            throw new AssertionError("an invariant");
          });
      assertThat(failures).singleElement().isInstanceOf(AssertionError.class);
    }

    @Test
    void effectsAreHandledInOrder() {
      driver.on(Unknown.class, effect -> journal.add("handled"));
      step(
          s -> {
            s.sendNow("s2", body());
            s.emit(new Unknown());
            s.sendNow("s3", body());
          });
      assertThat(journal).containsExactly("send s2", "handled", "send s3");
    }
  }
}
