package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.node.NodeMain;
import io.raftlessons.runtime.GarbageCollector;
import io.raftlessons.runtime.RealHost;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds commands that start another process of this program with the same Java and class path. */
final class NodeCommand {
  /** The main class of the {@code cluster} command. The scripts and the jar name it, too. */
  private static final String MAIN_CLASS = "io.raftlessons.cluster.Main";

  /**
   * JVM options for processes that mostly wait: they start fast and need little memory. Unlike
   * -Xmx, their heap limit gives way to a size in the user's environment.
   */
  private static final List<String> SMALL_JVM =
      List.of(
          "-XX:ErgoHeapSizeLimit=128m",
          GarbageCollector.option(),
          "-XX:TieredStopAtLevel=1",
          "-XX:-UsePerfData");

  /** The file in which Linux says when it uses huge pages. */
  private static final Path HUGE_PAGES = Path.of("/sys/kernel/mm/transparent_hugepage/enabled");

  /**
   * Netty and the S3 client load native code. Java 24 and later print a warning without this
   * option.
   */
  private static final String NATIVE_ACCESS = "--enable-native-access=ALL-UNNAMED";

  /** Executes its arguments as a command that the terminal's signals do not reach. */
  private static final String DETACHED = "exec $(command -v setsid || command -v nohup) \"$@\"";

  /**
   * Executes its arguments as a command that ignores Ctrl-C. The launcher then stops the nodes in
   * order. Otherwise idle nodes would end while the others need them to store their last steps. The
   * umask hides the crash report of the JVM from other accounts, because it quotes the memory.
   */
  private static final String UNINTERRUPTED = "trap '' INT; umask o-rwx; exec \"$@\"";

  /** Executes its arguments as a command that leaves the processors to the nodes. */
  private static final String LOW_PRIORITY = "exec $(command -v nice) \"$@\"";

  private NodeCommand() {}

  /**
   * Returns the command that starts a node. The whole configuration is in its environment, so the
   * node needs neither the flags nor the configuration file.
   *
   * @param nodes how many nodes share this machine, including this one
   */
  static ProcessBuilder node(
      ClusterConfig config,
      int node,
      int nodes,
      boolean bootstrap,
      StudentParts parts,
      ClassArchive classes) {
    List<String> arguments = new ArrayList<>(List.of("--supervised", NodeMain.TOGETHER));
    if (bootstrap) {
      arguments.add(NodeMain.BOOTSTRAP);
    }
    String classPath = System.getProperty("java.class.path");
    List<String> options = new ArrayList<>(List.of(crashReportOption(config)));
    if (parts.classes().isPresent()) {
      classPath = parts.classes().get() + File.pathSeparator + classPath;
      arguments.add(NodeMain.MINE + "=" + parts.numbers());
    } else if (!ClassArchive.namesAotCache(config.get(Settings.JVM_OPTIONS))) {
      options.addAll(classes.jvmOptions()); // The archive fits only the program's own class path.
    }
    options.addAll(jvmOptions(config, nodes));
    if (RealHost.hasFewProcessors()) {
      // The optimizing compilers of three nodes would slow down all requests in the first minutes.
      // The JVM uses the last value of an option, so the user's options must follow this one.
      options.add(0, "-XX:TieredStopAtLevel=1");
    }
    ProcessBuilder command = java(options, classPath, NodeMain.class.getName(), arguments);
    command.command().addAll(0, List.of("/bin/sh", "-c", UNINTERRUPTED, "sh"));
    command.environment().putAll(config.environmentOf(node));
    return command;
  }

  /**
   * Returns the option that puts the JVM's crash report among the private logs. The report quotes
   * the node's memory, and the account's group could read it in the working directory.
   */
  static String crashReportOption(ClusterConfig config) {
    Path logs = new ClusterDirectory(config.dataDirectory()).logs();
    return "-XX:ErrorFile=" + Path.of(logs.toString().replace("%", "%%"), "hs_err_pid%p.log");
  }

  /** Returns the options for the JVM of a node that has a machine to itself. */
  static List<String> jvmOptions(ClusterConfig config) {
    return jvmOptions(config, 1);
  }

  private static List<String> jvmOptions(ClusterConfig config, int nodes) {
    List<String> options =
        new ArrayList<>(HeapOptions.of(config, HeapOptions.machineMemory(), nodes));
    if (config.get(Settings.JVM_OPTIONS).stream()
        .noneMatch(option -> option.matches("-XX:\\+Use\\w+GC"))) {
      // The JVM accepts only one collector.
      options.add(GarbageCollector.option());
    }
    options.addAll(commonOptions(config));
    return options;
  }

  /**
   * Returns the options for the JVM of a node that has a container to itself. The JVM chooses the
   * garbage collector. Unless the heap is set to a size or to {@code auto}, it is half of the
   * container's memory. The other half is for network buffers, classes and threads.
   */
  static List<String> containerJvmOptions(ClusterConfig config) {
    List<String> options = new ArrayList<>();
    // As a default, 'auto' would lower the limits of a large container below the data that it has.
    options.addAll(
        config.isSet(Settings.HEAP)
            ? HeapOptions.of(config, HeapOptions.machineMemory(), 1)
            : List.of("-XX:MaxRAMPercentage=50"));
    options.addAll(commonOptions(config));
    return options;
  }

  /** Returns the options of every node. The user's options are the last ones, so that they win. */
  private static List<String> commonOptions(ClusterConfig config) {
    // MetaspaceSize avoids a full collection while classes are loaded, which would happen during
    // the first election or calls. After an OutOfMemoryError the JVM exits, because a hung node is
    // worse than a dead one. Perf data is off, because the JVM maps it to a file in /tmp, and a
    // slow disk there could block every thread. A method is compiled after 16 calls instead of 256,
    // which doubles the speed in the first seconds. Java remembers the address of a host name for
    // 30 s by default, which would keep a node that has moved out of the cluster for that time.
    List<String> options =
        new ArrayList<>(
            List.of(
                "-XX:MetaspaceSize=128m",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:-UsePerfData",
                "-XX:Tier3InvocationThreshold=16",
                "-XX:Tier0InvokeNotifyFreqLog=4",
                "-Dsun.net.inetaddr.ttl=3",
                "-Dlogback.configurationFile=logback.xml"));
    if (hasHugePagesOnRequest()) {
      // In a virtual machine, translating the addresses of small pages slows down every call.
      options.add("-XX:+UseTransparentHugePages");
    }
    options.addAll(config.get(Settings.JVM_OPTIONS));
    return options;
  }

  private static boolean hasHugePagesOnRequest() {
    try {
      return Files.readString(HUGE_PAGES).contains("[madvise]");
    } catch (IOException notLinux) {
      return false;
    }
  }

  /**
   * Returns the command that starts a launcher in the background.
   *
   * @param nodes value of the option {@code --nodes}; empty if it was not given
   * @param mine value of the option {@code --mine}; empty if it was not given
   * @param chaos whether commands may cut nodes off from the others
   */
  static ProcessBuilder launcher(
      ClusterConfig config, Optional<Integer> nodes, Optional<String> mine, boolean chaos) {
    List<String> arguments = new ArrayList<>(List.of("up", "--background"));
    nodes.ifPresent(count -> arguments.add(UpCommand.NODES + "=" + count));
    mine.ifPresent(lessons -> arguments.add(NodeMain.MINE + "=" + lessons));
    if (chaos) {
      arguments.add(UpCommand.CHAOS);
    }
    List<String> options = new ArrayList<>(SMALL_JVM);
    options.addAll(ClassArchive.ofThisProgram(mine.isPresent()).launcherOptions());
    ProcessBuilder command =
        java(options, System.getProperty("java.class.path"), MAIN_CLASS, arguments);
    command.command().addAll(0, List.of("/bin/sh", "-c", DETACHED, "sh"));
    command.environment().putAll(config.environment());
    return command;
  }

  /** Returns the command that writes the classes of a list to a {@link ClassArchive}. */
  static ProcessBuilder classArchive(String classPath, Path list, Path archive) {
    return new ProcessBuilder(
        "/bin/sh",
        "-c",
        LOW_PRIORITY,
        "sh",
        executable().toString(),
        NATIVE_ACCESS,
        "-Xshare:dump",
        "-XX:ErgoHeapSizeLimit=256m",
        "-XX:SharedClassListFile=" + list,
        "-XX:SharedArchiveFile=" + archive,
        "-cp",
        classPath);
  }

  private static ProcessBuilder java(
      List<String> options, String classPath, String main, List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(executable().toString());
    command.add(NATIVE_ACCESS);
    command.addAll(options);
    command.add("-cp");
    command.add(classPath);
    command.add(main);
    command.addAll(arguments);
    return new ProcessBuilder(command);
  }

  /** Returns the path of the {@code java} program that runs this process. */
  private static Path executable() {
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    if (!Files.isExecutable(java)) {
      throw new CommandException("cannot run the nodes: there is no java program at " + java);
    }
    return java;
  }
}
