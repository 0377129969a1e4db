package io.raftlessons.benchmark.replica;

/**
 * The role and the state of a replica.
 *
 * @param leader whether the replica considers itself the leader
 * @param applied number of commands that the replica has applied
 * @param hash hash of the applied commands, in their order
 */
public record ReplicaStatus(boolean leader, long applied, long hash) {
  /** Reads a line that {@link #toLine} has written. */
  public static ReplicaStatus parse(String line) {
    String[] words = line.split(" ", 3);
    return new ReplicaStatus(
        Boolean.parseBoolean(words[0]), Long.parseLong(words[1]), Long.parseLong(words[2]));
  }

  String toLine() {
    return leader + " " + applied + " " + hash;
  }
}
