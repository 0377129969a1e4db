package io.raftlessons.cluster.launcher;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Tells the user that the cluster has no quorum after a node was stopped, killed or cut off. */
final class QuorumWarning {
  private QuorumWarning() {}

  /**
   * Returns sentences to append to the message of the command; "" if a quorum is left.
   *
   * @param voters empty if no node has answered
   * @param minCopies the setting {@code default-replication}
   */
  static String of(Set<String> voters, Set<String> unreachable, int minCopies) {
    if (voters.isEmpty()) {
      return ". No node answers, so the cluster accepts no writes";
    }
    if (voters.size() < minCopies) {
      return String.format(
          Locale.ROOT,
          ". The cluster accepts no writes, because default-replication is %d and the number of voters is %d. Use 'cluster add N'",
          minCopies,
          voters.size());
    }
    List<String> missing = voters.stream().filter(unreachable::contains).sorted().toList();
    int needed = Math.max(voters.size() / 2 + 1, minCopies);
    return voters.size() - missing.size() >= needed
        ? ""
        : String.format(
            Locale.ROOT,
            ". The cluster accepts no writes until %d of its %d voters are reachable. Unreachable: %s. Use 'cluster start N' or 'cluster heal N'",
            needed,
            voters.size(),
            String.join(", ", missing));
  }
}
