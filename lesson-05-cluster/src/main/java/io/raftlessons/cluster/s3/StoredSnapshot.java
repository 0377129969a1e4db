package io.raftlessons.cluster.s3;

/** A snapshot in the bucket from which an operator can restore a cluster. Immutable. */
public final class StoredSnapshot {
  private final SnapshotOwner owner;
  private final Retained.Entry entry;
  private final String prefix;

  StoredSnapshot(SnapshotOwner owner, Retained.Entry entry, String prefix) {
    this.owner = owner;
    this.entry = entry;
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

  /** Returns the size of the state in bytes. */
  public long size() {
    return entry.size();
  }

  /** Returns the prefix of the keys of this snapshot's objects, with a slash at the end. */
  public String directory() {
    return prefix + entry.key() + "/";
  }
}
