package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.config.ConfigException;
import io.raftlessons.cluster.config.LocalFiles;
import io.raftlessons.cluster.config.Setting;
import io.raftlessons.cluster.config.SettingFlags;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.control.ControlException;
import io.raftlessons.cluster.text.TerminalText;
import io.raftlessons.runtime.Reasons;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Runs the command {@code cluster}. Exit codes: 0 for success, 1 if a command failed, 2 for wrong
 * usage.
 */
public final class ClusterCommand {
  /** Precedes the reason of a failure. {@link UpCommand} looks for it in its launcher's output. */
  static final String ERROR_PREFIX = "error: ";

  private ClusterCommand() {}

  /**
   * Runs a command line and returns its exit code.
   *
   * @param in provides the answers to questions; the end of the stream counts as "no"
   */
  public static int run(
      String[] args,
      Map<String, String> environment,
      InputStream in,
      PrintWriter out,
      PrintWriter err) {
    Map<String, BaseCommand> commands = commands();
    List<String> expanded = expanded(args);
    if (!expanded.isEmpty() && commands.containsKey(expanded.get(0))) {
      // To build the others takes longer than most commands.
      commands.keySet().retainAll(Set.of(expanded.get(0)));
    }
    // picocli calls the method of a subcommand on the object of this command.
    CommandLine cluster =
        new CommandLine(commands.values().iterator().next().with(environment, in));
    SettingFlags.addHelp(cluster.getCommandSpec());
    commands.forEach(
        (name, methods) -> {
          CommandLine command =
              new CommandLine(CommandLine.getCommandMethods(methods.getClass(), name).get(0));
          SettingFlags.addHelp(command.getCommandSpec());
          SettingFlags.add(command.getCommandSpec(), settings(name));
          CommandHelp.install(command);
          cluster.addSubcommand(name, command);
        });
    cluster.setOut(out);
    cluster.setErr(err);
    cluster.setExecutionStrategy(ClusterCommand::execute);
    cluster.setParameterExceptionHandler(ClusterCommand::usage);
    cluster.setExecutionExceptionHandler(ClusterCommand::failed);
    if (args.length == 0) {
      cluster.usage(err);
      return CommandLine.ExitCode.USAGE;
    }
    return cluster.execute(args);
  }

  /** Runs a subcommand with escaped output. Only the help may use escape codes, for its colours. */
  private static int execute(CommandLine.ParseResult parsed) {
    Integer afterHelp = CommandLine.executeHelpRequest(parsed);
    if (afterHelp != null) {
      return afterHelp;
    }
    CommandLine cluster = parsed.commandSpec().commandLine();
    // The launcher and the nodes rely on signals, which Windows does not have.
    if (System.getProperty("os.name").startsWith("Windows")
        && runsNodes(parsed.expandedArgs().toArray(String[]::new))) {
      cluster
          .getErr()
          .println(
              "error: the cluster does not run on Windows itself: run this command in WSL2, as docs/learn/setup.md describes");
      return CommandLine.ExitCode.SOFTWARE;
    }
    cluster.setOut(new EscapingWriter(cluster.getOut()));
    cluster.setErr(new EscapingWriter(cluster.getErr()));
    return new CommandLine.RunLast().execute(parsed);
  }

  /** Returns whether a command line is that of a single node, which reports through its log. */
  public static boolean isNode(String[] args) {
    return expanded(args).stream().limit(1).anyMatch("node"::equals);
  }

  /**
   * Returns whether a command line runs nodes. Such a command must not wait for the reader of its
   * output, whereas all other commands must not lose a line.
   */
  public static boolean runsNodes(String[] args) {
    return expanded(args).stream().limit(1).anyMatch(Set.of("up", "node")::contains);
  }

  /** Returns the arguments, of which the first may be the name of a file with arguments. */
  private static List<String> expanded(String[] args) {
    return new CommandLine(CommandSpec.create())
        .setUnmatchedArgumentsAllowed(true)
        .parseArgs(args)
        .expandedArgs();
  }

  /** Returns the object with the method of each subcommand, in the order of the help. */
  private static Map<String, BaseCommand> commands() {
    BaseCommand status = new StatusCommands();
    BaseCommand nodes = new NodeCommands();
    BaseCommand members = new MemberCommands();
    BaseCommand services = new RegisteredServiceCommands();
    BaseCommand backups = new BackupCommands();
    Map<String, BaseCommand> commands = new LinkedHashMap<>();
    commands.put("up", new UpCommand());
    commands.put("node", new RunNodeCommand());
    commands.put("status", status);
    for (String name : List.of("kill", "stop", "start", "isolate", "heal")) {
      commands.put(name, nodes);
    }
    commands.put("doctor", status);
    for (String name : List.of("members", "add", "demote", "remove", "transfer")) {
      commands.put(name, members);
    }
    commands.put("partitions", new PartitionsCommand());
    commands.put("services", services);
    commands.put("invocations", services);
    for (String name : List.of("snapshot", "snapshots", "backup")) {
      commands.put(name, backups);
    }
    commands.put("restore", new RestoreCommand());
    commands.put("logs", nodes);
    commands.put("down", nodes);
    commands.put("recover", new RecoverCommand());
    commands.put("wipe", nodes);
    commands.put("certs", new CertsCommand());
    return commands;
  }

  private static List<Setting<?>> settings(String command) {
    return switch (command) {
      case "node" -> Settings.OF_NODE;
      case "restore" -> Settings.OF_RESTORE;
      case "up", "snapshots" -> Settings.OF_LAUNCHER;
      case "certs" -> List.of(Settings.CONFIG_FILE, Settings.CLUSTER_NAME);
      default -> Settings.OF_COMMAND;
    };
  }

  private static int usage(CommandLine.ParameterException e, String[] args) {
    CommandLine command = e.getCommandLine();
    command.getErr().println(TerminalText.line(ERROR_PREFIX + Reasons.of(e)));
    command.getErr().println("see '" + command.getCommandSpec().qualifiedName() + " --help'");
    return CommandLine.ExitCode.USAGE;
  }

  private static int failed(Exception e, CommandLine command, CommandLine.ParseResult parsed)
      throws Exception {
    if (e instanceof CommandException
        || e instanceof ControlException
        || e instanceof ConfigException) {
      command.getErr().println(ERROR_PREFIX + Reasons.of(e));
      return CommandLine.ExitCode.SOFTWARE;
    }
    Throwable cause = e instanceof UncheckedIOException ? e.getCause() : e;
    if (cause instanceof IOException failure) {
      command.getErr().println(ERROR_PREFIX + LocalFiles.reason(failure));
      return CommandLine.ExitCode.SOFTWARE;
    }
    throw e;
  }
}
