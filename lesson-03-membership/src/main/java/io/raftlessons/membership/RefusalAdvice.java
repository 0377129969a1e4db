package io.raftlessons.membership;

/**
 * Says what to do with a server that a group refuses. No server knows which side has the writes
 * that matter, so the advice never gives up a directory before the operator has read the data.
 */
final class RefusalAdvice {
  /** The reason for which a recovered server refuses a former member. */
  static final String LEFT_OUT = "its group was recovered without this server";

  /** The advice if each side may have acknowledged writes that the other side lacks. */
  static final String TWO_SIDES =
      "Keep all directories: each side may have the only copy of acknowledged writes. Stop the"
          + " clients, and read the state of both sides before you choose one"
          + " (docs/embed/members.md#compare-two-sides)";

  /** The advice if a member has an empty disk, another server's disk, or an old copy. */
  static final String OTHER_DISK =
      "Keep the refused directory, and check that it is the right one. If a read at the leader"
          + " shows all your data, remove this member from the group, and add it again with"
          + " a new directory";

  /** The advice that versions up to 0.15 have stored with every refusal. */
  private static final String RELEASED =
      "Remove this server from the group, and add it again with a new directory";

  /** The words by which the refusals of those versions name a recovery as their reason. */
  private static final String RELEASED_LEFT_OUT = "its group was recovered without this server";

  private RefusalAdvice() {}

  /** Returns a stored refusal with the advice of this version. */
  static String updated(String refusal) {
    return refusal.replace(RELEASED, refusal.contains(RELEASED_LEFT_OUT) ? TWO_SIDES : OTHER_DISK);
  }
}
