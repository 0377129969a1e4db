package io.raftlessons.cluster.node;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ConfigException;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.cluster.config.LocalFiles;
import io.raftlessons.cluster.config.SettingFlags;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.security.NativeCrypto;
import io.raftlessons.runtime.Reasons;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/**
 * The main program of one node. Exit codes: 0 after a clean stop, 1 if the node could not start, 2
 * for wrong usage, 3 if the node stopped because of a fault or its stop ran out of time, 4 if its
 * launcher died.
 */
@Command(name = "node", description = "Runs one node of a cluster whose data directory exists.")
public final class NodeMain implements Callable<Integer> {
  /** The line on standard input that asks the node to stop cleanly. */
  public static final String STOP = "stop";

  /**
   * The line on standard input that stops the node while all others stop, too. It does not try to
   * hand over its leaderships, because nobody could take them.
   */
  public static final String STOP_WITH_ALL = "stop with all";

  /**
   * The line on standard input that lets running handlers finish their steps before {@link
   * #STOP_WITH_ALL}. The node prints {@link #DRAINING} at once and {@link #DRAINED} at the end.
   */
  public static final String DRAIN = "drain";

  public static final String DRAINING = "draining";
  public static final String DRAINED = "drained";

  /**
   * The line on standard input that brings the last writes to the archive. The node then prints
   * {@link #UPLOAD_ENDED}, followed by a warning if the upload has failed.
   */
  public static final String UPLOAD = "upload";

  public static final String UPLOAD_ENDED = "end of the upload:";

  /** The line on standard input that cuts the node off from the others, for drills. */
  public static final String ISOLATE = "isolate";

  /** The line on standard input that ends {@link #ISOLATE}. */
  public static final String HEAL = "heal";

  /** The line on standard input that makes other nodes lead what this node leads. */
  public static final String HAND_OVER = "hand over";

  /**
   * The line on standard input that asks why the node is not ready. The node logs the stacks of its
   * threads, and prints {@link #STEP} followed by the step of its start.
   */
  public static final String EXPLAIN = "explain";

  public static final String STEP = "step of the start: ";

  /** The beginning of the lines with which a node tells its launcher each step of its stop. */
  public static final String STOP_STEP = "step of the stop: ";

  /** The flag that lets a node write the first configuration of a new cluster. */
  public static final String BOOTSTRAP = "--bootstrap";

  /** The flag by which the launcher says that it started all nodes with the same settings. */
  public static final String TOGETHER = "--together";

  /** The flag that selects lessons whose parts come from the student's classes. */
  public static final String MINE = "--mine";

  private static final int ORPHANED = 4;

  private static final Logger log = LoggerFactory.getLogger(NodeMain.class);

  @Option(
      names = "--supervised",
      description = "Stop when standard input ends or contains the line '" + STOP + "'.")
  private boolean supervised;

  @Option(
      names = BOOTSTRAP,
      description = "If this node has no data: create a new cluster of the first three nodes.")
  private boolean bootstrap;

  @Option(
      names = TOGETHER,
      description =
          "All nodes were started with these settings, so the cluster may have moved to new addresses.")
  private boolean together;

  @Option(
      names = MINE,
      split = ",",
      paramLabel = "LESSONS",
      description =
          "The lessons whose parts are taken from the student's classes on the class path.")
  private List<Integer> mine = List.of();

  @CommandLine.Spec private CommandSpec spec = CommandSpec.create();
  private final Map<String, String> environment;
  private final CountDownLatch stopAsked = new CountDownLatch(1);
  private final StartProgress progress = new StartProgress();

  /** The running node; null until it has started. */
  private volatile @Nullable NodeProcess running;

  private NodeMain(Map<String, String> environment) {
    this.environment = environment;
  }

  public static void main(String[] args) {
    NativeCrypto.preventImplicitLoading();
    OutputQueue.install();
    GrpcLog.install();
    CommandLine command = new CommandLine(new NodeMain(System.getenv()));
    SettingFlags.addHelp(command.getCommandSpec());
    SettingFlags.add(command.getCommandSpec(), Settings.ALL);
    System.exit(command.execute(args));
  }

  @Override
  public Integer call() throws InterruptedException {
    if (supervised) {
      Daemons.start(this::obeyStandardInput, "supervisor");
    }
    NodeProcess node;
    try {
      ClusterConfig config = ConfigLoader.load(SettingFlags.given(spec), environment);
      NativeCrypto.installFor(config);
      node =
          new NodeProcess(
              config,
              bootstrap ? FirstMembers.together() : List.of(),
              together,
              mine,
              progress,
              () -> {});
    } catch (ConfigException | IOException e) {
      log.error(
          "cannot start: {}", e instanceof IOException io ? LocalFiles.reason(io) : Reasons.of(e));
      return CommandLine.ExitCode.SOFTWARE;
    }
    running = node;
    if (!mine.isEmpty()) {
      log.info("lessons {} use the student's classes", mine);
    }
    return node.run(stopAsked, this::reportStopStep);
  }

  /**
   * Stops the node when the launcher asks for it. The launcher holds the other end of standard
   * input. If standard input ends without a stop command, the launcher has died.
   */
  private void obeyStandardInput() {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8), 64);
    try {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        NodeProcess node = running;
        if (line.equals(STOP) || line.equals(STOP_WITH_ALL)) {
          if (node != null && line.equals(STOP_WITH_ALL)) {
            node.keepLeaderships();
          }
          stopAsked.countDown();
        } else if (node != null && (line.equals(ISOLATE) || line.equals(HEAL))) {
          log.warn("{} from the other nodes", line.equals(HEAL) ? "no longer cut off" : "cut off");
          node.isolate(line.equals(ISOLATE));
        } else if (node != null && line.equals(HAND_OVER)) {
          Daemons.start(node::handOver, "hand-over");
        } else if (line.equals(EXPLAIN)) {
          Daemons.start(this::explain, "explain");
        } else if (line.equals(DRAIN)) {
          Daemons.start(this::drain, "drain");
        } else if (line.equals(UPLOAD)) {
          Daemons.start(this::upload, "last-upload");
        }
      }
    } catch (IOException e) {
      log.error("standard input failed: {}", e.toString());
    }
    if (stopAsked.getCount() > 0) {
      // Do not log a message: the launcher, which reads the output, is dead.
      Runtime.getRuntime().halt(ORPHANED);
    }
  }

  /** Answers the launcher without the logger, which the user may have configured to be silent. */
  private void drain() {
    System.out.println(DRAINING);
    NodeProcess node = running;
    if (node != null) {
      node.drain();
    }
    System.out.println(DRAINED);
  }

  private void upload() {
    NodeProcess node = running;
    String warning = node == null ? "" : node.upload().orElse("");
    System.out.println(UPLOAD_ENDED + warning.replace('\n', ' '));
  }

  /** Answers {@link #EXPLAIN} without the logger, as {@link #drain} does. */
  private void explain() {
    System.out.println(STEP + progress.explain().orElse("ready"));
  }

  /** Lets the launcher say what the node was doing, if the launcher has to kill the node. */
  private void reportStopStep(String step) {
    if (supervised) {
      System.out.println(STOP_STEP + step);
    }
  }
}
