package io.raftlessons.cluster.log;

import static io.raftlessons.cluster.log.LogMessages.records;
import static io.raftlessons.cluster.log.LogMessages.seal;
import static io.raftlessons.cluster.log.LogMessages.store;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.wire.CopyChange;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.course.Section;
import io.raftlessons.wire.SegmentMessage;
import io.raftlessons.wire.Stored;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Explores all sequences of up to six events at the copy of a segment. Its writer a sends two
 * records, b wants to seal the copy, and the node may crash. After each event, the test checks what
 * the node has told the others.
 */
@Tag("slow")
@Tag("simulation")
class CopyExplorationTest {
  private static final int LONGEST = 6;
  private static final LogConfig CONFIG = new LogConfig(300, 60, 50, 3, 1_000, 1_000, 1);
  private static final List<ByteString> RECORDS = records("x", "y");

  private static final Map<String, Consumer<Run>> EVENTS = new LinkedHashMap<>();

  static {
    EVENTS.put("a sends record 1", run -> run.receive("a", store("s1", 1, 1, "x")));
    EVENTS.put("a sends record 2", run -> run.receive("a", store("s1", 2, 1, "y")));
    EVENTS.put("b asks for the seal", run -> run.receive("b", seal("s1")));
    EVENTS.put("an election timeout passes", run -> run.step.now += 300);
    EVENTS.put("the disk has written everything", Run::sync);
    EVENTS.put("the node crashes and starts again", Run::crash);
  }

  /** A run with one sequence of events, and what the node has told the others in it. */
  private static final class Run {
    private final RecordingStep step = new RecordingStep();
    private final List<String> events = new ArrayList<>();
    private final List<CopyChange> onDisk = new ArrayList<>();

    /** Answers that wait for the disk. */
    private final List<SegmentMessage> waiting = new ArrayList<>();

    private LogServer server = started();
    private long heardAt;
    private long acknowledged = 1;
    private long sealedAt;

    private LogServer started() {
      LogServer started = TestedLog.PARTS.server().create(CONFIG);
      onDisk.forEach(change -> started.load(change, step.now));
      started.chainChanged(step, 0, Chain.EMPTY);
      heardAt = step.now;
      return started;
    }

    void happen(String event) {
      events.add(event);
      requireNonNull(EVENTS.get(event)).accept(this);
    }

    private void receive(String from, SegmentMessage message) {
      boolean sealed = server.copy("s1").filter(LogServer.Copy::sealed).isPresent();
      server.onMessage(step, from, message);
      if (message.hasStore()) {
        heardAt = step.now;
      } else if (!sealed && server.copy("s1").filter(LogServer.Copy::sealed).isPresent()) {
        HarmlessFailure.throwIf(
            step.now - heardAt < 300,
            "The copy still hears its writer, so it must refuse the seal of b, after %s"
                .formatted(events));
      }
      for (RecordingStep.Sent answer : List.copyOf(step.sent)) {
        if (answer.afterSync() && !step.written.isEmpty()) {
          waiting.add(answer.message());
        } else {
          sent(answer.message());
        }
      }
      step.sent.clear();
    }

    private void sent(SegmentMessage answer) {
      if (answer.getStored().getState() == Stored.State.OPEN) {
        acknowledged = Math.max(acknowledged, answer.getStored().getTail());
      } else if (answer.getSealed().getSealed()) {
        sealedAt = answer.getSealed().getTail();
      }
    }

    private void sync() {
      List<CopyChange> written = List.copyOf(step.written);
      step.written.clear();
      onDisk.addAll(written);
      written.forEach(change -> server.persisted(step, change));
      waiting.forEach(this::sent);
      waiting.clear();
    }

    private void crash() {
      step.written.clear();
      waiting.clear();
      server = started();
    }

    private static List<String> texts(List<ByteString> records) {
      return records.stream().map(ByteString::toStringUtf8).toList();
    }

    private void check() {
      long tail = server.copy("s1").map(LogServer.Copy::tail).orElse(1L);
      List<ByteString> records = server.recent("s1", 1, tail);
      List<ByteString> sent = RECORDS.subList(0, (int) tail - 1);
      assertThat(records)
          .withFailMessage(
              () ->
                  "After %s, the copy has the records %s, but should have %s."
                      .formatted(events, texts(records), texts(sent)))
          .isEqualTo(sent);
      assertThat(tail)
          .withFailMessage(
              "After %s, the tail of the copy is %s.\nIt should be at least %s, which the copy has acknowledged.",
              events, tail, acknowledged)
          .isGreaterThanOrEqualTo(acknowledged);
      if (sealedAt > 0) {
        assertThat(tail)
            .withFailMessage(
                "After %s, the tail of the copy is %s.\nIt should be %s, at which the copy was sealed.",
                events, tail, sealedAt)
            .isEqualTo(sealedAt);
      }
    }
  }

  @Points(value = 10, section = Section.EXPLORATION)
  @Exercise({"5.3", "5.2"})
  @Rule({"LS-2", "LS-5", "LS-7", "LS-8"})
  @Bugs({"P03", "P11", "P19", "P20"})
  @Test
  void copyKeepsWhatItHasAcknowledgedAndNeverGrowsAfterItsSeal() {
    int sealed = 0;
    for (int length = 1;
        length <= LONGEST;
        length++) { // so the shortest run with a mistake is found
      sealed += explore(new ArrayList<>(), length);
    }
    HarmlessFailure.throwIf(
        sealed == 0,
        "The copy refuses the seal in every run, but should accept it after an election timeout without its writer.");
  }

  /**
   * Explores all runs of a length that begin with some events. Returns in how many of them the copy
   * is sealed.
   */
  private static int explore(List<String> events, int length) {
    if (events.size() == length) {
      Run run = new Run();
      events.forEach(run::happen);
      run.check(); // the shorter runs have checked the states before the last one
      return run.sealedAt > 0 ? 1 : 0;
    }
    int sealed = 0;
    for (String event : EVENTS.keySet()) {
      events.add(event);
      sealed += explore(events, length);
      events.remove(events.size() - 1);
    }
    return sealed;
  }
}
