package io.raftlessons.cluster.log.sim;

import io.raftlessons.cluster.log.LogParts;
import io.raftlessons.cluster.log.sim.ExploredLog.Choice;
import io.raftlessons.sim.StateSearch;
import io.raftlessons.sim.Violation;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Tries every way in which nodes can open segments at the same time, while the first leader still
 * writes. After each event, the log must have one record for each LSN, and every committed record
 * must be on enough disks.
 */
public final class LogExploration {
  /**
   * The limits of an exploration.
   *
   * @param records how many records the first leader has appended
   * @param openings how many nodes open a segment without a reason. A leader that meets a sealed
   *     copy or was restarted opens one in addition
   * @param wipes how many nodes start again with an empty disk
   */
  public record Scope(int records, int openings, int crashes, int wipes) {}

  private LogExploration() {}

  /**
   * Explores all runs within the scope.
   *
   * @param parts the tested implementations
   * @throws AssertionError if a rule is broken; the message shows a shortest run that breaks it
   */
  public static StateSearch.Found run(Scope scope, LogParts parts) {
    return new StateSearch<Choice>(() -> new ExploredLog(scope, parts)).run(LogExploration::report);
  }

  private static AssertionError report(List<Choice> choices, Violation broken, int states) {
    String run = choices.stream().map(Choice::toString).collect(Collectors.joining("\n  "));
    return new AssertionError(
        String.format(
            Locale.ROOT,
            "%s%nafter %d states, by these choices:%n  %s",
            broken.getMessage(),
            states,
            run),
        broken);
  }
}
