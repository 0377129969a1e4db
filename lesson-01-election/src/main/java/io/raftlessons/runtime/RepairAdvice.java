package io.raftlessons.runtime;

/**
 * Says what to do with a server whose data is damaged or incomplete. A message is written before it
 * is known whether other servers have the data, so it never advises to delete or to restore files.
 * A group removes a server only if a majority agrees, and then this majority has the data.
 *
 * @hidden
 */
@Internal
public final class RepairAdvice {
  public static final String TEXT =
      "Do not change or delete any file: it may be the only copy of acknowledged entries. If the"
          + " other servers of the group have a leader, remove this server from the group, and add"
          + " it again with a new directory";

  private RepairAdvice() {}
}
