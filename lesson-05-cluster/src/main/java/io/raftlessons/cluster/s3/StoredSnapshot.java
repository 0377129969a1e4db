package io.raftlessons.cluster.s3;

import java.time.Instant;

/** A snapshot in the bucket from which an operator can restore a cluster. Immutable. */
public final class StoredSnapshot {
  private final SnapshotOwner owner;
  private final Retained.Entry entry;
  private final String reason;
  private final String prefix;

  StoredSnapshot(SnapshotOwner owner, Retained.Entry entry, String reason, String prefix) {
    this.owner = owner;
    this.entry = entry;
    this.reason = reason;
    this.prefix = prefix;
  }

  Retained.Entry entry() {
    return entry;
  }

  public SnapshotOwner owner() {
    return owner;
  }

  public String id() {
    return entry.id();
  }

  public long index() {
    return entry.index();
  }

  public long term() {
    return entry.term();
  }

  /** Returns why the owner keeps this snapshot, as a word for operators. */
  public String reason() {
    return reason;
  }

  /** Returns when the snapshot was taken, by its node's clock. Log time lags after a suspend. */
  public Instant taken() {
    return Instant.ofEpochMilli(entry.takenMillis());
  }

  /** Returns the size of the state in bytes. */
  public long size() {
    return entry.size();
  }

  /** Returns the prefix of the keys of this snapshot's objects, with a slash at the end. */
  public String directory() {
    return prefix + entry.key() + "/";
  }
}
