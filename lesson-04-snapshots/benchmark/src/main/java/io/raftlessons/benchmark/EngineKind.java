package io.raftlessons.benchmark;

import io.raftlessons.benchmark.engines.JraftEngine;
import io.raftlessons.benchmark.engines.LessonsEngine;
import io.raftlessons.benchmark.engines.LimitEngine;
import io.raftlessons.benchmark.engines.microraft.MicroRaftEngine;
import io.raftlessons.benchmark.replica.Engine;
import io.raftlessons.benchmark.replica.Register;
import io.raftlessons.benchmark.replica.ReplicaConfig;
import java.io.IOException;
import java.util.Locale;

/** The engines that the benchmark can measure, in the order of the table's rows. */
enum EngineKind {
  GRPC("gRPC"),
  TCP("TCP"),
  GRPC_FOLLOWER("gRPC follower"),
  TCP_FOLLOWER("TCP follower"),
  JRAFT("SOFAJRaft"),
  MICRORAFT("MicroRaft"),
  LIMIT("limit");

  private final String title;

  EngineKind(String title) {
    this.title = title;
  }

  /** Returns the name of the engine in the table. */
  String title() {
    return title;
  }

  /** Returns whether the engine is another Raft library. */
  boolean isPeer() {
    return this == JRAFT || this == MICRORAFT;
  }

  /** Returns whether the engine is the Raft of the lessons. */
  boolean isOurs() {
    return !isPeer() && this != LIMIT;
  }

  /** Returns whether a follower submits the commands, instead of the leader. */
  boolean loadsFollower() {
    return this == GRPC_FOLLOWER || this == TCP_FOLLOWER;
  }

  /** Starts a replica in this process. */
  Engine start(ReplicaConfig config, Register register) throws IOException {
    return switch (this) {
      case GRPC -> LessonsEngine.overGrpc(config, register);
      case TCP -> LessonsEngine.overTcp(config, register);
      case GRPC_FOLLOWER -> LessonsEngine.overGrpc(config, register).withSubmit();
      case TCP_FOLLOWER -> LessonsEngine.overTcp(config, register).withSubmit();
      case JRAFT -> JraftEngine.start(config, register);
      case MICRORAFT -> MicroRaftEngine.start(config, register);
      case LIMIT -> LimitEngine.start(config, register);
    };
  }

  /** Returns the name of the engine on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
