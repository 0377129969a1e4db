package io.raftlessons.emptypage.run;

import io.raftlessons.course.UsageException;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Runs the commands {@code add} and {@code remove}. */
final class VoterChanges {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration REPEAT_AFTER = Duration.ofMillis(500);

  private final Program program;
  private final ClusterData data;
  private final LocalCluster cluster;
  private final PrintStream out;

  VoterChanges(Program program, ClusterData data, LocalCluster cluster, PrintStream out) {
    this.program = program;
    this.data = data;
    this.cluster = cluster;
    this.out = out;
  }

  /** Returns the first server whose addition has not finished, or else the first new one. */
  String nextServer() {
    return program.serverNames().stream()
        .filter(name -> !data.voters().contains(name) && !data.isLost(name))
        .filter(name -> data.wanted().contains(name) || !data.used().contains(name))
        .findFirst()
        .orElseThrow(
            () -> new UsageException("All names are in use. Name a removed server: add s0"));
  }

  /** Starts a server if it does not run, and makes it a voter. */
  void add(String name) throws IOException, InterruptedException {
    if (data.voters().contains(name)) {
      throw new UsageException(name + " is a voter already.");
    }
    if (data.isLost(name)) {
      throw new UsageException(name + " has lost its directory. Type add to start a new server.");
    }
    cluster.requireMajority();
    if (!cluster.running().contains(name)) {
      cluster.requireFreePorts(List.of(name));
    }
    data.join(name);
    cluster.start(List.of(name));
    if (cluster.url(name).isEmpty()) {
      throw new UsageException(name + " has not started, so it was not added.");
    }
    change("add", name);
  }

  void remove(String name) throws InterruptedException {
    List<String> others = new ArrayList<>(data.voters());
    if (!others.remove(name)) {
      throw new UsageException(name + " is not a voter. Type status.");
    }
    if (others.size() < 2) {
      throw new UsageException("Two voters must remain. Type add first.");
    }
    cluster.requireMajority();
    if (!Servers.isMajority(cluster.running(), others)) {
      throw new UsageException("Without " + name + ", no majority would run. Type start first.");
    }
    if (!Servers.isMajority(cluster.reachable(), others)) {
      throw new UsageException("Without " + name + ", no majority is connected. Type heal first.");
    }
    change("remove", name);
    if (cluster.running().contains(name)) {
      out.println(name + " keeps running, but is no voter. 'kill " + name + "' stops it.");
    }
  }

  /** Repeats a change until it is committed, because a leader may ignore it or be replaced. */
  private void change(String command, String name) throws InterruptedException {
    boolean add = command.equals("add");
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (data.voters().contains(name) != add) {
      if (System.nanoTime() - deadline > 0) {
        throw new UsageException(
            String.format(
                    Locale.ROOT,
                    "The change was not committed in %d seconds, but may still be. Check that ./lab raft",
                    TIMEOUT.toSeconds())
                + " passes.");
      }
      Optional<String> leader = cluster.awaitLeader(REPEAT_AFTER);
      leader.ifPresent(server -> cluster.tell(server, command + " " + name));
      if (!cluster.await(REPEAT_AFTER, () -> data.voters().contains(name) == add)) {
        // A leader that appends no no-op needs another entry of its term before a change.
        leader.ifPresent(cluster::read);
      }
    }
  }
}
