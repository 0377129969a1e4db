package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.admin.ClusterView;
import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.config.StopLimits;
import io.raftlessons.cluster.diagnosis.ClusterViews;
import io.raftlessons.cluster.node.NodeMain;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Executes the commands that arrive through a launcher's control socket. Thread-safe. */
final class ControlRequests {
  /** The field in the answer to "down" that says whether S3 may lack the last writes. */
  static final String UPLOAD_FAILED = "upload_failed";

  private final ClusterConfig config;
  private final Launcher launcher;
  private final LocalNodes nodes;
  private final Drills drills;
  private final Launcher.Console console;

  ControlRequests(
      ClusterConfig config,
      Launcher launcher,
      LocalNodes nodes,
      Drills drills,
      Launcher.Console console) {
    this.config = config;
    this.launcher = launcher;
    this.nodes = nodes;
    this.drills = drills;
    this.console = console;
  }

  ObjectNode handle(String command, int number, Consumer<String> waiting) {
    return switch (command) {
      case "status" -> launcher.status().toJson();
      case "down" ->
          message(launcher.down(waiting)).put(UPLOAD_FAILED, launcher.hasLastUploadFailed());
      case "start" -> message(nodes.startNode(nodes.node(number), waiting));
      case "stop" -> message(end(nodes.node(number), false));
      case "kill" -> message(end(nodes.node(number), true));
      case "isolate", "heal" -> {
        drills.requireAllowed();
        yield message(
            console.announce(
                nodes.node(number).isolate(command.equals("isolate")) + quorumWarning()));
      }
      case StoreSettings.REQUEST -> StoreSettings.toJson(config);
      case "drills" -> drills.state();
      case "add" -> message(nodes.addNode(number, waiting));
      case "remove" -> message(nodes.removeNode(number));
      default -> {
        if (!command.startsWith(Drills.PREFIX)) {
          throw new CommandException("unknown command '" + command + "'");
        }
        drills.requireAllowed();
        yield drill(command.substring(Drills.PREFIX.length()), number, waiting);
      }
    };
  }

  private ObjectNode drill(String action, int number, Consumer<String> waiting) {
    return switch (action) {
      case "kill", "start", "isolate", "heal" -> handle(action, number, waiting);
      case "hand-over" -> message(console.announce(handOver(nodes.node(number))));
      case "load-start" -> {
        nodes.requireReady();
        yield message(console.announce(drills.startClients()));
      }
      case "load-stop" -> message(console.announce(drills.stopClients()));
      default -> throw new CommandException("unknown drill '" + action + "'");
    };
  }

  private String handOver(LocalNode node) {
    StopLimits limits = StopLimits.of(config);
    Duration limit = limits.handOver().plus(limits.transfer());
    return HandOverDrill.run(node.name(), this::connectedViews, node::handOver, limit);
  }

  /** Returns the views of the nodes that answer and are not cut off, by name. */
  private Map<String, ClusterView> connectedViews() {
    Map<String, ClusterView> views = new TreeMap<>(nodes.views());
    nodes.all().stream().filter(LocalNode::isolated).map(LocalNode::name).forEach(views::remove);
    return views;
  }

  private static ObjectNode message(String text) {
    return JsonMapper.shared().createObjectNode().put("message", text);
  }

  private String end(LocalNode node, boolean kill) {
    String how = "was killed";
    if (kill) {
      node.kill();
    } else {
      how = node.stop(NodeMain.STOP, config.get(Settings.STOP_TIMEOUT));
    }
    return console.announce(
        String.format(Locale.ROOT, "%s (pid %d) %s", node.name(), node.pid(), how)
            + quorumWarning());
  }

  private String quorumWarning() {
    Map<String, ClusterView> views = nodes.views();
    Set<String> voters = ClusterViews.voters(views.values());
    Set<String> unreachable =
        nodes.all().stream()
            .filter(
                node -> !views.containsKey(node.name()) || (node.isolated() && voters.size() > 1))
            .map(LocalNode::name)
            .collect(Collectors.toSet());
    return QuorumWarning.of(voters, unreachable, config.get(Settings.DEFAULT_REPLICATION));
  }
}
