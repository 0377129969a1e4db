package io.raftlessons.cluster.idempotency;

/** The sentences for clients that built-in and registered services have in common. */
public final class Refusals {
  public static final String KEYS_FULL =
      "the room for idempotency keys is full, so this call was not done. Try again when keys have"
          + " expired. An operator can shorten 'idempotency-retention', or restart the nodes with"
          + " a larger 'heap'";

  public static final String OUTPUT_DELETED =
      "this call was done earlier and does not run again, but its output was deleted to make room";

  public static final String MAY_BE_EVICTED =
      "this call may have been done, but its output is not stored. So many outputs were deleted to"
          + " make room that the cluster cannot tell their ids from unknown ones";

  /** Waiting calls store this text, so it changes only with a rule. */
  public static final String WORKFLOWS_FULL =
      "the state of finished workflows fills its room, so no further workflow can start, and no"
          + " handler that overfills that room. Try again when earlier workflows have expired."
          + " 'cluster doctor' names them, and says what an operator can do";

  public static final String HANDLER_WAITS =
      "an earlier call of this handler waits for room for the state of workflows, so this call was"
          + " not done. Try again later. 'cluster doctor' says what an operator can do";

  public static final String CLUSTER_FULL =
      "the cluster is at least 100 % full, so this call was not done. Delete data, or restart the"
          + " nodes with a larger 'heap'";

  public static final String KEY_UNKNOWN =
      "the key of this call is new, and its retention is not valid, so this call was not done";

  private Refusals() {}
}
