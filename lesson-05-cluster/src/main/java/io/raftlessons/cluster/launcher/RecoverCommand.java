package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.cluster.config.LocalFiles;
import io.raftlessons.cluster.node.StoppedNode;
import io.raftlessons.cluster.node.StoppedNode.LogEnd;
import io.raftlessons.cluster.operator.NodeCalls;
import io.raftlessons.cluster.operator.OperatorClient;
import io.raftlessons.cluster.security.ClusterTls;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command that continues a cluster without its lost majority. */
final class RecoverCommand extends BaseCommand {
  @Command(
      description = {
        "Makes one node the only member of a cluster that has lost its majority forever.",
        "Acknowledged writes may be lost. The command explains which, and asks before it changes anything."
      })
  void recover(@Option(names = "--yes", description = DO_NOT_ASK) boolean yes) throws IOException {
    ClusterDirectory directory = directory();
    directory.requireCluster();
    Closeable lock = directory.lock();
    try {
      recover(directory, ClusterIdentity.read(directory.root()), yes);
    } finally {
      lock.close();
    }
  }

  private void recover(ClusterDirectory directory, ClusterIdentity identity, boolean yes)
      throws IOException {
    Map<Integer, LogEnd> logs = readable(directory, identity);
    Map.Entry<Integer, LogEnd> longest = longest(logs);
    int best = longest.getKey();
    LogEnd end = longest.getValue();
    requireLostQuorum(end, logs);
    requireStopped(best, end, identity);
    List<Integer> others = new ArrayList<>(directory.nodes());
    others.remove((Integer) best);
    explain(best, end, others, identity.partitions() > 0);
    if (!yes && !confirmed("Go on?")) {
      throw new CommandException("nothing was changed");
    }
    // Delete the others first: two of them could be a majority of the old cluster.
    others.forEach(directory::deleteNode);
    try (StoppedNode node = new StoppedNode(directory.root(), identity, best)) {
      node.recoverAlone();
    }
    out()
        .printf(
            "%s is now the only member of the cluster. Start it as usual, then add the others with empty directories%n",
            ClusterConfig.nodeName(best));
  }

  /** Returns the log ends of all nodes whose data can be read and is not empty. */
  private Map<Integer, LogEnd> readable(ClusterDirectory directory, ClusterIdentity identity) {
    Map<Integer, LogEnd> logs = new TreeMap<>();
    for (int number : directory.nodes()) {
      try (StoppedNode node = new StoppedNode(directory.root(), identity, number)) {
        LogEnd end = node.logEnd();
        if (end.index() > 0) {
          logs.put(number, end);
        }
      } catch (IOException e) {
        if (LocalFiles.isDenied(e)) {
          // The data may be intact, and the recovery would delete it.
          throw new CommandException(
              "nothing was changed: %s. Run the command as the owner of the data"
                  .formatted(LocalFiles.reason(e)),
              e);
        }
        out()
            .println(
                ClusterConfig.nodeName(number)
                    + " has data that cannot be read: "
                    + LocalFiles.reason(e));
      }
    }
    return logs;
  }

  private static Map.Entry<Integer, LogEnd> longest(Map<Integer, LogEnd> logs) {
    Comparator<LogEnd> length = Comparator.comparingLong(LogEnd::term);
    return logs.entrySet().stream()
        .max(Map.Entry.comparingByValue(length.thenComparingLong(LogEnd::index)))
        .orElseThrow(() -> new CommandException("no node has a log that can be read"));
  }

  private static void requireLostQuorum(LogEnd longest, Map<Integer, LogEnd> logs) {
    List<String> here = logs.keySet().stream().map(ClusterConfig::nodeName).toList();
    long voters = longest.voters().keySet().stream().filter(here::contains).count();
    if (voters > longest.voters().size() / 2) {
      throw new CommandException(
          String.format(
              Locale.ROOT,
              "%d of the %d voters have their data here. That is a majority: 'cluster up' starts them, and no recovery is needed",
              voters,
              longest.voters().size()));
    }
  }

  /** Checks that no voter runs on another machine, because it would stop after the recovery. */
  private void requireStopped(int node, LogEnd end, ClusterIdentity identity) {
    // The paths of the TLS files may contain the name of the node.
    ClusterConfig config = ConfigLoader.load(Map.of(), config().environmentOf(node));
    try (NodeCalls calls =
        new NodeCalls(ClusterTls.of(config, identity.name()).map(ClusterTls::peers))) {
      end.voters()
          .forEach(
              (name, address) -> {
                if (OperatorClient.answers(identity.fingerprint(), address, calls)) {
                  throw new CommandException(
                      "%s is running at %s. If a majority of the voters can run, start them, and no recovery is needed. Otherwise, stop %s first"
                          .formatted(name, address, name));
                }
              });
    }
  }

  private void explain(int node, LogEnd end, List<Integer> others, boolean partitions) {
    String name = ClusterConfig.nodeName(node);
    out()
        .printf(
            Locale.ROOT,
            "The voters were %s. The most recent log that remains is that of %s: it ends at index %d, term %d.%n",
            String.join(", ", end.voters().keySet()),
            name,
            end.index(),
            end.term());
    out().printf("%s will be the only member of the cluster.%n", name);
    if (partitions) {
      out().println("  lost: all writes that " + name + " does not have, even if acknowledged,");
      out().println("        and the writes that follow them in the same partition");
      out().println("  kept: all other writes, even if never acknowledged");
    } else {
      out().println("  lost: all writes after that index, even if they were acknowledged");
      out().println("  kept: all writes up to that index, even if they were never acknowledged");
    }
    if (!others.isEmpty()) {
      String names = String.join(", ", others.stream().map(ClusterConfig::nodeName).toList());
      out().println("  deleted: the remaining data of " + names);
    }
    out()
        .println("The node replaces the cluster's snapshots in S3, which may contain lost writes.");
    out()
        .println(
            "To keep them, and in a drill, start it with another worker.snapshots.destination.");
    out().println("If a lost node runs again, it stops when it reaches " + name + ".");
  }
}
