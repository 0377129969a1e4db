package io.raftlessons.emptypage.cost;

import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The measured costs of a solution.
 *
 * @param figures the figure of each measured row, in the order of the rows
 * @param notes a sentence for each workload that a failure of the solution has stopped
 */
public record Costs(Map<Cost, Figure> figures, List<String> notes) {
  /** The costs of a solution that was not measured. */
  public static final Costs NONE = new Costs(Map.of(), List.of());

  /**
   * Measures the rows of a stage and of the stages before it. A workload that takes too long, or in
   * which the solution throws an exception, gives lower bounds.
   */
  public static Costs measure(Implementation solution, Goal passed) {
    return new Measurement(solution).measure(Cost.upTo(passed));
  }

  /** Returns the text of each figure by the {@link Cost#id} of its row. */
  public Map<String, String> byId() {
    Map<String, String> texts = new LinkedHashMap<>();
    figures.forEach((cost, figure) -> texts.put(cost.id(), figure.toString()));
    return texts;
  }
}
