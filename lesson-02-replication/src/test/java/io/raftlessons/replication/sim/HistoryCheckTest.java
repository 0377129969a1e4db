package io.raftlessons.replication.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.replication.history.Budget;
import io.raftlessons.replication.history.History;
import io.raftlessons.replication.history.Operation;
import io.raftlessons.replication.keyvalue.KeyValueCommands;
import io.raftlessons.replication.keyvalue.wire.Reply;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.Violation;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how the history of a simulated run is judged. */
class HistoryCheckTest {
  private static List<Operation> afterAPut(String read) {
    History history = new History(() -> 0);
    history.call("a", KeyValueCommands.put("x", "1")).answered(Reply.getDefaultInstance());
    history.call("b", KeyValueCommands.get("x")).answered(Reply.newBuilder().setText(read).build());
    history.call("c", KeyValueCommands.delete("x"));
    return history.operations();
  }

  @Test
  void linearizableHistoryPassesAndIsCounted() {
    ReachCounters reach = new ReachCounters();
    HistoryCheck.check(afterAPut("1"), reach);
    assertThat(reach.of("history: answered")).isEqualTo(2);
    assertThat(reach.of("history: read answered")).isEqualTo(1);
    assertThat(reach.of("history: unknown outcome")).isEqualTo(1);
    assertThat(reach.of("history: keys")).isEqualTo(1);
  }

  @Test
  void historyThatIsNotLinearizableFails() {
    assertThatThrownBy(() -> HistoryCheck.check(afterAPut("2"), new ReachCounters()))
        .isInstanceOf(Violation.class)
        .hasMessageStartingWith("Linearizable: key x: 1 of 2");
  }

  @Test
  void inconclusiveCheckFails() {
    assertThatThrownBy(
            () -> HistoryCheck.check(afterAPut("1"), new ReachCounters(), Budget.ofSteps(0)))
        .isInstanceOf(Violation.class)
        .hasMessageStartingWith("Linearizable: inconclusive, which is a failure: ");
  }

  /** The read needs the first write to be the last one, and the search tries that order late. */
  @Test
  @Tag("slow")
  void historyWithManyOverlappingWritesIsDecided() {
    History history = new History(() -> 0);
    List<History.Call> writes =
        IntStream.range(0, 18)
            .mapToObj(i -> history.call("c" + i, KeyValueCommands.put("x", Integer.toString(i))))
            .toList();
    writes.forEach(write -> write.answered(Reply.getDefaultInstance()));
    history.call("r", KeyValueCommands.get("x")).answered(Reply.newBuilder().setText("0").build());
    ReachCounters reach = new ReachCounters();

    HistoryCheck.check(history.operations(), reach);

    assertThat(reach.of("history: answered")).isEqualTo(19);
  }

  @Test
  void completionDecidesWhenTheBudgetIsTooSmall() {
    ReachCounters reach = new ReachCounters();
    HistoryCheck.check(afterAPut("1"), () -> afterAPut("2"), reach, 1000);
    assertThat(reach.of("history: decided by its completion")).isZero();
    HistoryCheck.check(afterAPut("2"), () -> afterAPut("1"), reach, 0);
    assertThat(reach.of("history: decided by its completion")).isEqualTo(1);
    assertThatThrownBy(() -> HistoryCheck.check(afterAPut("1"), () -> afterAPut("2"), reach, 0))
        .isInstanceOf(Violation.class)
        .hasMessageStartingWith("Linearizable: key x: 1 of 2");
  }
}
