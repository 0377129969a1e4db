package io.raftlessons.cluster.launcher;

import com.google.common.base.Throwables;
import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.cluster.config.LocalFiles;
import io.raftlessons.cluster.config.Settings.Listener;
import io.raftlessons.cluster.node.StoppedNode;
import io.raftlessons.cluster.node.StoppedNode.LogEnd;
import io.raftlessons.cluster.node.Survivor;
import io.raftlessons.cluster.node.Survivors;
import io.raftlessons.cluster.operator.NodeCalls;
import io.raftlessons.cluster.operator.OperatorClient;
import io.raftlessons.cluster.partition.ChainRecovery;
import io.raftlessons.cluster.security.ClusterTls;
import io.raftlessons.runtime.Disk;
import io.raftlessons.runtime.RealDisk;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.runtime.UnknownFormatException;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command that continues a cluster without its lost majority. */
final class RecoverCommand extends BaseCommand {
  @Command(
      description = {
        "Makes one node the only member of a cluster that has lost its majority forever.",
        "Acknowledged writes may be lost. The command shows what each survivor would keep, and asks before it changes anything.",
        "It deletes nothing: the other survivors move to the folder 'set-aside' in the data directory."
      })
  void recover(
      @Option(names = "--yes", description = DO_NOT_ASK) boolean yes,
      @Option(
              names = "--keep",
              paramLabel = "N",
              description =
                  "The number of the node that continues. The default is the one with the most records.")
          Optional<Integer> keep)
      throws IOException {
    keep.ifPresent(BaseCommand::requireNode);
    ClusterDirectory directory = directory();
    directory.requireCluster();
    Closeable lock = directory.lock();
    try {
      recover(ClusterIdentity.read(directory.root()), yes, keep);
    } finally {
      lock.close();
    }
  }

  private void recover(ClusterIdentity identity, boolean yes, Optional<Integer> keep)
      throws IOException {
    Survivors survivors = readSurvivors(identity);
    List<Survivor> begun = begunEarlier(survivors);
    if (begun.isEmpty()) {
      requireLostQuorum(survivors);
    }
    Survivor proposed =
        keep.map(number -> find(survivors, "" + number))
            .orElseGet(() -> (begun.isEmpty() ? survivors : new Survivors(begun)).best());
    requireStopped(proposed, survivors, identity);
    explain(survivors, proposed, begun);
    Survivor chosen = yes ? proposed : ask(survivors, proposed);
    continueWith(chosen, identity, !begun.isEmpty());
  }

  private Disk diskOf(Survivor survivor) throws IOException {
    return new RealDisk(directory().root().resolve(survivor.name()));
  }

  /** Returns all nodes whose data can be read and is not empty. */
  private Survivors readSurvivors(ClusterIdentity identity) {
    List<Survivor> survivors = new ArrayList<>();
    for (int number : directory().nodes()) {
      String name = ClusterConfig.nodeName(number);
      out().println("reading the data of " + name);
      out().flush();
      try (StoppedNode node = new StoppedNode(directory().root(), identity, number)) {
        if (node.logEnd().index() > 0) {
          survivors.add(node.asSurvivor());
        } else {
          out().println(name + " has no data");
        }
      } catch (IOException e) {
        requireDamaged(e);
        out().println(name + " has data that cannot be read: " + LocalFiles.reason(e));
      }
    }
    if (survivors.isEmpty()) {
      throw new CommandException(
          "no node has a log that can be read, so nothing was changed. Keep the data, and see 'A survivor is damaged' in docs/operate/members.md");
    }
    return new Survivors(survivors);
  }

  /** Ends the command if a node's data may be intact, because that node may be the best one. */
  private static void requireDamaged(IOException failure) {
    if (LocalFiles.isDenied(failure)) {
      throw new CommandException(
          "nothing was changed: %s. Run the command as the owner of the data"
              .formatted(LocalFiles.reason(failure)),
          failure);
    }
    if (Throwables.getCausalChain(failure).stream()
        .anyMatch(UnknownFormatException.class::isInstance)) {
      throw new CommandException("nothing was changed: " + Reasons.of(failure), failure);
    }
  }

  /** Returns the survivors that an earlier run has chosen, and that have not continued yet. */
  private List<Survivor> begunEarlier(Survivors survivors) throws IOException {
    List<Survivor> begun = new ArrayList<>();
    for (Survivor survivor : survivors.all()) {
      if (ChainRecovery.hasBegun(diskOf(survivor))) {
        begun.add(survivor);
      }
    }
    return begun;
  }

  /** Returns the end of the most recent Raft log, which has the newest configuration. */
  private static LogEnd newestLog(Survivors survivors) {
    return Collections.max(
        survivors.all().stream().map(Survivor::log).toList(),
        Comparator.comparingLong(LogEnd::term).thenComparingLong(LogEnd::index));
  }

  private static void requireLostQuorum(Survivors survivors) {
    Map<String, String> voters = newestLog(survivors).voters();
    long here = survivors.all().stream().map(Survivor::name).filter(voters::containsKey).count();
    if (here > voters.size() / 2) {
      throw new CommandException(
          String.format(
              Locale.ROOT,
              "%d of the %d voters have their data here. That is a majority: 'cluster up' starts them, and no recovery is needed",
              here,
              voters.size()));
    }
  }

  /** Checks that no voter runs on another machine, because it would stop after the recovery. */
  private void requireStopped(Survivor proposed, Survivors survivors, ClusterIdentity identity) {
    Map<String, String> voters = new TreeMap<>(proposed.log().voters());
    voters.putAll(newestLog(survivors).voters());
    // The paths of the TLS files may contain the name of the node.
    ClusterConfig config = ConfigLoader.load(Map.of(), config().environmentOf(numberOf(proposed)));
    try (NodeCalls calls =
        new NodeCalls(ClusterTls.of(config, identity.name()).map(ClusterTls::peers))) {
      voters.forEach(
          (name, address) -> {
            if (OperatorClient.answers(identity.fingerprint(), address, calls)) {
              throw new CommandException(
                  "%s is running at %s. If a majority of the voters can run, start them, and no recovery is needed. Otherwise, stop %s first"
                      .formatted(name, address, name));
            }
          });
    }
  }

  private static int numberOf(Survivor survivor) {
    return ClusterConfig.nodeNumber(survivor.name());
  }

  /**
   * @param node the number or the name of a node
   */
  private static Survivor find(Survivors survivors, String node) {
    return survivors.all().stream()
        .filter(survivor -> node.equals(survivor.name()) || node.equals("" + numberOf(survivor)))
        .findFirst()
        .orElseThrow(
            () ->
                new CommandException(
                    "nothing was changed: %s is not a survivor with readable data. Choose one of %s"
                        .formatted(node, numbers(survivors))));
  }

  private static String numbers(Survivors survivors) {
    return survivors.all().stream()
        .map(survivor -> "" + numberOf(survivor))
        .collect(Collectors.joining(", "));
  }

  /** Returns the numbers of all other nodes that have a directory, readable or not. */
  private List<Integer> allBut(Survivor chosen) {
    return directory().nodes().stream().filter(node -> node != numberOf(chosen)).toList();
  }

  private static String names(List<Integer> nodes) {
    return nodes.stream().map(ClusterConfig::nodeName).collect(Collectors.joining(", "));
  }

  private void explain(Survivors survivors, Survivor proposed, List<Survivor> begun) {
    String name = proposed.name();
    SurvivorReport report = new SurvivorReport(survivors);
    out()
        .printf(
            "%nThe voters were %s. A recovery from each survivor would keep:%n%n%s%n",
            String.join(", ", newestLog(survivors).voters().keySet()), report.table());
    report.verdict(proposed).forEach(out()::println);
    begun.forEach(node -> out().println("An earlier run has chosen " + node.name() + "."));
    out().printf("%s will be the only member of the cluster.%n", name);
    out().println("  lost: all writes that " + name + " does not have, even if acknowledged,");
    out().println("        and the writes that follow them in the same partition");
    out().println("  kept: all other writes, even if never acknowledged");
    if (!allBut(proposed).isEmpty()) {
      out()
          .printf(
              "  moved: the data of %s, into %s%n",
              names(allBut(proposed)), directory().root().resolve(SetAside.PARENT));
    }
    out().println("A recovery reads nothing from S3, where a snapshot may contain lost writes.");
    out().println("The snapshots there stay, and the node adds its own. In a drill,");
    out().println("start it with another worker.snapshots.destination.");
    out().println("If a lost node runs again, it stops when it reaches " + name + ".");
  }

  /** Returns the survivor that the operator confirms or names. */
  private Survivor ask(Survivors survivors, Survivor proposed) throws IOException {
    if (!survivors.aheadOf(proposed).isEmpty()) {
      out()
          .printf(
              "To choose the survivor yourself, answer with its number: %s.%n", numbers(survivors));
    }
    String answer = answerTo("Go on?");
    if (isYes(answer)) {
      return proposed;
    } else if (answer.matches("(node-)?\\d+")) {
      return find(survivors, answer);
    }
    throw new CommandException("nothing was changed");
  }

  private void continueWith(Survivor chosen, ClusterIdentity identity, boolean isResumed)
      throws IOException {
    String address = config().advertised(numberOf(chosen), Listener.NODE);
    List<Integer> others = allBut(chosen);
    SetAside place = SetAside.choose(directory().root(), others, isResumed);
    RecoverySteps steps = new RecoverySteps(identity, numberOf(chosen), diskOf(chosen));
    for (RecoverySteps.Step step : steps.list(others, place, address)) {
      step.run();
    }
    if (!place.nodes().isEmpty()) {
      out()
          .printf(
              "the data of %s is in %s. No node starts from there; keep it until you have checked for lost writes%n",
              String.join(", ", place.nodes()), place.path());
    }
    out()
        .printf(
            "%s is now the only member of the cluster. Start it as usual, then add the others with empty directories. Keep their old directories until you have checked for lost writes%n",
            chosen.name());
  }
}
