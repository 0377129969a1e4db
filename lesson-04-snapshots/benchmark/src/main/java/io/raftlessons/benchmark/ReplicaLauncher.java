package io.raftlessons.benchmark;

import io.raftlessons.benchmark.replica.ReplicaConfig;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts the three JVMs of a cluster. All engines get the same options. */
final class ReplicaLauncher {
  private static final List<String> JVM_OPTIONS =
      List.of(
          "-Xms0", // cancels an initial heap in JAVA_TOOL_OPTIONS, which may exceed -Xmx
          "-Xmx1g",
          // The network libraries use these internals of the JDK for their fastest buffers.
          "--add-opens=java.base/java.lang=ALL-UNNAMED",
          "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED",
          "--add-opens=java.base/java.nio=ALL-UNNAMED",
          "--add-opens=java.base/java.util=ALL-UNNAMED",
          "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
          "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED");

  private final Options options;
  private final Workspace workspace;

  ReplicaLauncher(Options options, Workspace workspace) {
    this.options = options;
    this.workspace = workspace;
  }

  /** Starts the replicas with empty directories, and does not wait for them. */
  List<ReplicaProcess> start(EngineKind engine, int round) throws IOException {
    List<Integer> ports = freePorts();
    List<ReplicaProcess> replicas = new ArrayList<>();
    for (int id = 0; id < ports.size(); id++) {
      String name = engine + "-round" + round + "-n" + id;
      ReplicaConfig config = new ReplicaConfig(id, ports, workspace.newDirectory(name));
      ProcessBuilder builder =
          new ProcessBuilder(command(engine, name, config)).redirectErrorStream(true);
      replicas.add(new ReplicaProcess(name, workspace.start(builder), options.verbose));
    }
    return replicas;
  }

  private List<String> command(EngineKind engine, String name, ReplicaConfig config)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(JVM_OPTIONS);
    // Under overload, some engines log so many warnings that the log would slow them down.
    command.add("-Dorg.slf4j.simpleLogger.defaultLogLevel=" + (options.verbose ? "warn" : "error"));
    // RocksDB and SQLite unpack native libraries, which a killed JVM would leave behind.
    command.add("-Djava.io.tmpdir=" + workspace.newDirectory(name + "-tmp"));
    options.jvmOptions.forEach(option -> command.add(option.replace("{name}", name)));
    command.addAll(List.of("-cp", classPath(engine), ReplicaMain.class.getName()));
    command.addAll(
        List.of(engine.name(), String.valueOf(config.id()), config.directory().toString()));
    config.ports().forEach(port -> command.add(port.toString()));
    return command;
  }

  /**
   * Returns the class path of this process, after the jars that the engine needs in other versions.
   */
  private static String classPath(EngineKind engine) {
    Path libraries = Options.TARGET.resolve("libraries").resolve(engine.toString());
    return libraries
        + File.separator
        + "*"
        + File.pathSeparator
        + System.getProperty("java.class.path");
  }

  private static List<Integer> freePorts() throws IOException {
    InetAddress host = InetAddress.getLoopbackAddress();
    try (ServerSocket first = new ServerSocket(0, 1, host);
        ServerSocket second = new ServerSocket(0, 1, host);
        ServerSocket third = new ServerSocket(0, 1, host)) {
      return List.of(first.getLocalPort(), second.getLocalPort(), third.getLocalPort());
    }
  }
}
