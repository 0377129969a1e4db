package io.raftlessons.testing;

import io.raftlessons.replication.StateMachine.Command;
import io.raftlessons.runtime.Reasons;
import java.time.Instant;
import java.util.List;

/**
 * A log on which the machine fails.
 *
 * @param cut the number of commands before the snapshot or the restart
 */
record Failure(Variation variation, List<Command> log, int cut, Mismatch mismatch) {
  private static final int SHOWN_COMMANDS = 12;

  AssertionError toError(long seed) {
    StringBuilder text = new StringBuilder();
    long index = cut == 0 ? 0 : log.get(cut - 1).index();
    text.append(variation.situation(index)).append(", ").append(Reasons.of(mismatch));
    text.append(".\nLikely cause: ").append(variation.likelyCause());
    text.append(".\nCommands (").append(log.size()).append("):\n");
    for (int i = 0; i < log.size(); i++) {
      Command command = log.get(i);
      if (i < SHOWN_COMMANDS / 2 || i >= log.size() - SHOWN_COMMANDS / 2) {
        text.append("  ").append(command.index()).append(": ");
        text.append(Values.excerpt(Values.text(command.data()), 0));
        text.append(" at ").append(Instant.ofEpochMilli(command.timeMillis())).append('\n');
      } else if (i == SHOWN_COMMANDS / 2) {
        text.append("  ...\n");
      }
    }
    text.append("Repeat this check with seed(").append(seed).append("L).");
    return new AssertionError(text.toString(), mismatch.getCause());
  }
}
