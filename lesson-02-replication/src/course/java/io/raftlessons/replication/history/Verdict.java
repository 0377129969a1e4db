package io.raftlessons.replication.history;

/**
 * The result of a check.
 *
 * @param explanation a text for people; "" if the history is linearizable
 */
public record Verdict(Outcome outcome, String explanation) {
  /** Whether an order was found that explains all answers. */
  public enum Outcome {
    /** A single machine could have given all these answers. */
    OK,
    /** No single machine could have given these answers. */
    VIOLATION,
    /**
     * The budget was spent before the result was known. This verdict counts as a failure, because
     * nothing was proved.
     */
    INCONCLUSIVE
  }

  static final Verdict OK = new Verdict(Outcome.OK, "");

  public boolean isOk() {
    return outcome == Outcome.OK;
  }
}
