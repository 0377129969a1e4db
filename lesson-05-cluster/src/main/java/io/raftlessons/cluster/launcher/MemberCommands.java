package io.raftlessons.cluster.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.Comparators;
import io.raftlessons.cluster.admin.MemberList;
import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.StopLimits;
import io.raftlessons.cluster.diagnosis.PartitionCopies;
import io.raftlessons.runtime.AddressSyntax;
import io.raftlessons.runtime.Reasons;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** The commands that show and change the members of the cluster. */
final class MemberCommands extends BaseCommand {
  private static final String DEPARTURE_STEPS =
      "the cluster checks its quorum, and the node hands over its work";

  /** Time between two questions about the progress. */
  private static final long POLL_MILLIS = 200;

  /** Maximum for {@code --seconds}, because the leader waits at most 600 seconds. */
  private static final int MAX_SECONDS = 600;

  /** How long a user waits for the list of members. */
  private static final Duration READ_LIMIT = Duration.ofSeconds(15);

  /** How long a user waits for a change. The error says whether the change may have been made. */
  private static final Duration CHANGE_LIMIT = Duration.ofSeconds(30);

  /**
   * How long {@code remove} waits for copies. After that, it deletes nothing and can be repeated.
   */
  private static final Duration COPY_LIMIT = Duration.ofMinutes(2);

  private static final class Target {
    @Parameters(paramLabel = "N", description = NODE)
    private int node;

    @Option(
        names = "--if-index",
        paramLabel = "I",
        description =
            "Make the change only if the configuration still has this index. 'cluster members' shows it.")
    private Optional<Long> index = Optional.empty();

    @Option(
        names = "--force",
        description =
            "Make the change even if it leaves no reachable quorum, which stops the cluster.")
    private boolean force;

    String name() {
      return ClusterConfig.nodeName(requireNode(node));
    }

    /** Returns the path that makes a change, with its first parameters. */
    String path(String change) {
      if (index.isPresent() && index.get() < 1) {
        throw new CommandException("--if-index must be at least 1");
      }
      return String.format(
              Locale.ROOT, "/members/%s/%s?if_index=%d", name(), change, index.orElse(0L))
          + (force ? "&force=true" : "");
    }
  }

  @Command(
      description = {
        "Shows the members of the cluster and the progress of each, as the leader sees them.",
        "MATCH and LAG refer to the Raft log, which holds only metadata. RECORD LAG is the number of records that a member lacks in the partitions, which hold the data."
      })
  void members() {
    MemberList list = cluster().members(READ_LIMIT);
    Table table =
        new Table("ID", "ADDRESS", "SUFFRAGE", "MATCH", "LAG", "LAST CONTACT", "RECORD LAG");
    for (MemberList.Member member : list.members()) {
      table.row(
          member.name(),
          member.address(),
          member.suffrage(),
          member.matchIndex(),
          member.lag(),
          member.name().equals(list.leader())
              ? "leader"
              : member.matchIndex() == 0 ? "none yet" : member.lastContactMs() + " ms ago",
          member.recordLag().map(String::valueOf).orElse("unknown"));
    }
    out()
        .printf(
            Locale.ROOT,
            "configuration %d, leader %s, term %d%n%n%s",
            list.configurationIndex(),
            list.leader(),
            list.term(),
            table);
  }

  @Command(
      description = {
        "Starts another node and adds it to the cluster.",
        "The node receives the Raft log first, and then becomes a voter.",
        "The command ends when the node also has the records of the partitions.",
        "Also makes an existing nonvoter a voter."
      })
  void add(
      @Mixin Target target,
      @Option(
              names = "--seconds",
              paramLabel = "S",
              defaultValue = "60",
              description =
                  "Seconds the node may take to catch up, at most 600 (default ${DEFAULT-VALUE}).")
          int seconds,
      @Option(
              names = "--nonvoter",
              description =
                  "Add the node without a vote; it still stores all data and answers clients.")
          boolean nonvoter,
      @Option(
              names = "--address",
              paramLabel = "HOST:PORT",
              description =
                  "The address for other nodes, if the node was not started by 'cluster up'.")
          Optional<String> address)
      throws InterruptedException {
    String name = target.name();
    String path = target.path("add") + (nonvoter ? "&nonvoter" : "");
    if (seconds < 1 || seconds > MAX_SECONDS) {
      throw new CommandException("--seconds must be from 1 to " + MAX_SECONDS);
    }
    Optional<String> problem = address.flatMap(AddressSyntax::addressProblem);
    if (problem.isPresent()) {
      throw new CommandException(
          "--address is '%s', but it must be host:port (%s)"
              .formatted(address.orElseThrow(), problem.get()));
    }
    RunningCluster cluster = cluster();
    if (address.isEmpty() && cluster.launcher().isPresent()) {
      target.index.ifPresent(index -> requireIndex(cluster, index));
      report(cluster.requireLauncher("add").call("add", target.node, this::printWaiting));
    }
    String to = address.orElseGet(() -> address(cluster.status(), name));
    Duration limit = Duration.ofSeconds(seconds);
    long deadline = System.nanoTime() + limit.toNanos();
    CompletableFuture<JsonNode> adding =
        CompletableFuture.supplyAsync(
            () -> cluster.manage("POST", path + "&address=" + URLEncoder.encode(to, UTF_8), limit),
            task -> LocalNode.daemon(task, "add"));
    String seen = watch(name, adding, cluster, seconds);
    try {
      JsonNode answer = adding.join();
      long lag = nonvoter ? 0 : awaitRecords(name, cluster, deadline);
      report(answer);
      if (lag > 0) {
        throw new CommandException(
            String.format(
                Locale.ROOT,
                "%s still lacks %d records, and goes on catching up. Do not stop another node yet. 'cluster add %d' waits again",
                name,
                lag,
                target.node));
      }
    } catch (CompletionException e) {
      String why = Reasons.of(requireNonNull(e.getCause()));
      // The advice below would remove the real member if the new node has copied its name.
      if (address.isPresent() && isMemberElsewhere(cluster, name, to)) {
        throw new CommandException(why + ". " + name + " is a member at another address", e);
      }
      throw new CommandException(
          String.format(
              Locale.ROOT,
              "%s. %s. 'cluster add %d%s' continues, 'cluster remove %d' removes the node",
              why,
              seen,
              target.node,
              nonvoter ? " --nonvoter" : "",
              target.node),
          e);
    }
  }

  /**
   * Shows the progress of a new voter until it has the records of the partitions. Raft gives the
   * node its vote as soon as it has the metadata.
   *
   * @return how many records the node still lacks at the deadline; 0 if that is unknown
   */
  private long awaitRecords(String name, RunningCluster cluster, long deadline)
      throws InterruptedException {
    long told = 0;
    long lag = recordLag(name, cluster);
    while (lag > 0 && System.nanoTime() - deadline < 0) {
      if (lag != told) {
        out().printf(Locale.ROOT, "%s lacks %d records%n", name, lag);
        told = lag;
      }
      Thread.sleep(POLL_MILLIS);
      lag = recordLag(name, cluster);
    }
    return lag;
  }

  private static long recordLag(String name, RunningCluster cluster) {
    try {
      return cluster.members(Duration.ofSeconds(1)).members().stream()
          .filter(member -> member.name().equals(name))
          .flatMap(member -> member.recordLag().stream())
          .findAny()
          .orElse(0L);
    } catch (CommandException noLeader) {
      return 0; // The addition has succeeded, and the caller must report that.
    }
  }

  /** Returns whether a leader reports a member with this name at another address. */
  private static boolean isMemberElsewhere(RunningCluster cluster, String name, String address) {
    try {
      return cluster.members(Duration.ofSeconds(1)).members().stream()
          .anyMatch(member -> member.name().equals(name) && !member.address().equals(address));
    } catch (CommandException noLeader) {
      return false; // The caller reports the failure of the addition, which says more.
    }
  }

  /** Refuses a stale index before a node is started in vain. The leader checks the index again. */
  private static void requireIndex(RunningCluster cluster, long index) {
    long latest = cluster.members(READ_LIMIT).configurationIndex();
    if (latest != index) {
      throw new CommandException(
          String.format(
              Locale.ROOT,
              "the configuration is that of index %d and no longer that of index %d. Look at 'cluster members' again",
              latest,
              index));
    }
  }

  private static String address(StatusReport status, String name) {
    return status.nodes().stream()
        .filter(node -> node.node().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new CommandException(
                    "%s is not a member. A node that runs elsewhere joins by itself if metadata-client.addresses names the cluster; or give its address with --address"
                        .formatted(name)))
        .address();
  }

  /**
   * Shows the progress until the addition has succeeded or failed. Goes on while there is no
   * leader.
   *
   * @return the last known state of the node
   */
  private String watch(
      String name, CompletableFuture<?> adding, RunningCluster cluster, int seconds)
      throws InterruptedException {
    String seen = name + " was not seen";
    String told = "";
    while (!ended(adding)) {
      String now = "";
      try {
        MemberList list = cluster.members(Duration.ofSeconds(1));
        seen = name + " was last seen as no member";
        for (MemberList.Member member : list.members()) {
          if (member.name().equals(name)) {
            long match = member.matchIndex();
            String entries =
                String.format(Locale.ROOT, "%d of %d entries", match, match + member.lag());
            seen = "%s was last seen as a %s with %s".formatted(name, member.suffrage(), entries);
            now = member.suffrage().equals("voter") ? "" : name + " has " + entries;
          }
        }
        seen += String.format(Locale.ROOT, " (configuration %d)", list.configurationIndex());
      } catch (CommandException e) {
        now =
            String.format(
                Locale.ROOT,
                "no leader answers; waiting for one, for at most %d s in total",
                seconds);
      }
      if (!now.isEmpty() && !now.equals(told)) {
        out().println(now);
      }
      told = now;
    }
    return seen;
  }

  /** Waits briefly for the task. Returns whether the task has ended, successfully or not. */
  private static boolean ended(CompletableFuture<?> task) throws InterruptedException {
    try {
      task.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      return true;
    }
  }

  @Command(
      description = {
        "Removes the vote of a node. It still receives the log and answers clients.",
        "'cluster add N' makes it a voter again."
      })
  void demote(@Mixin Target target) {
    report(
        explainingDelay(
            DEPARTURE_STEPS,
            () -> cluster().manage("POST", target.path("demote"), departureLimit())));
  }

  @Command(
      description =
          "Removes a node, running or not, from the cluster. Stops the node and deletes its data.")
  void remove(@Mixin Target target) throws InterruptedException {
    String name = target.name();
    RunningCluster cluster = cluster();
    JsonNode answer =
        explainingDelay(
            DEPARTURE_STEPS, () -> cluster.manage("POST", target.path("remove"), departureLimit()));
    report(answer);
    if (answer.has("warning")) {
      // With too few voters, no partition can begin the segment for which this command would wait.
      throw new CommandException(
          "%s is no member any more, but it was not stopped, and its data was not deleted, because the cluster may still need that data. To replace the node under its name, stop it, move its data directory away, and add it again. Otherwise repeat this command when the cluster accepts writes again"
              .formatted(name));
    }
    awaitCopies(name, cluster);
    cluster
        .launcher()
        .ifPresentOrElse(
            launcher -> report(launcher.call("remove", target.node)),
            () ->
                out()
                    .printf(
                        "stop %s; the cluster does not need its data directory any more%n", name));
  }

  /** Waits until the data of a removed node is also on other nodes. */
  private void awaitCopies(String removed, RunningCluster cluster) throws InterruptedException {
    long deadline = System.nanoTime() + COPY_LIMIT.toNanos();
    boolean told = false;
    for (Optional<String> obstacle = PartitionCopies.obstacle(removed, cluster.views());
        obstacle.isPresent();
        obstacle = PartitionCopies.obstacle(removed, cluster.views())) {
      if (!told) {
        out().println("waiting until the other nodes have all records that are on " + removed);
        told = true;
      }
      if (System.nanoTime() > deadline) {
        throw new CommandException(
            "%s was removed from the cluster, but its data was not deleted: %s. Check 'cluster partitions', then repeat the command"
                .formatted(removed, obstacle.get()));
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  @Command(description = "Makes the leader transfer its leadership to another node.")
  void transfer(
      @Parameters(paramLabel = "N", description = "The number of the next leader.") int node) {
    String target = ClusterConfig.nodeName(requireNode(node));
    report(cluster().manage("POST", "/members/" + target + "/transfer", CHANGE_LIMIT));
  }

  /** Returns the limit for a change before which the node hands over its partitions. */
  private Duration departureLimit() {
    return Comparators.max(CHANGE_LIMIT, StopLimits.of(config()).remoteHandOver());
  }
}
