package io.raftlessons.benchmark;

import io.raftlessons.benchmark.replica.ReplicaConfig;
import io.raftlessons.benchmark.replica.ReplicaServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** The main class of a replica's process. */
public final class ReplicaMain {
  private ReplicaMain() {}

  /**
   * Runs a replica until the standard input ends, so that no replica outlives the benchmark.
   *
   * @param args the engine, the id of the replica, its directory, and the port of each replica
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    // An engine that has lost a thread would be measured as slow instead of broken.
    Thread.setDefaultUncaughtExceptionHandler(
        (thread, error) -> {
          try {
            error.printStackTrace();
          } finally {
            Runtime.getRuntime().halt(1);
          }
        });
    List<Integer> ports = Arrays.stream(args).skip(3).map(Integer::valueOf).toList();
    ReplicaConfig config = new ReplicaConfig(Integer.parseInt(args[1]), ports, Path.of(args[2]));
    ReplicaServer.serve(EngineKind.valueOf(args[0])::start, config);
    System.exit(0);
  }
}
