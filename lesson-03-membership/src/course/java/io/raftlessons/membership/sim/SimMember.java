package io.raftlessons.membership.sim;

import io.raftlessons.membership.ChangeResult;
import io.raftlessons.membership.ConfigurationStatus;
import io.raftlessons.replication.sim.SimServer;
import io.raftlessons.wire.Configuration;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The calls of a simulated server that an operator uses. Lesson 3 and the later lessons implement
 * it for their own servers.
 */
public interface SimMember extends SimServer {
  /** Returns the id of the server. */
  String id();

  /** Writes the first configuration of a group. */
  CompletableFuture<@Nullable Void> bootstrapCluster(Configuration first);

  /** Returns the configurations that this server knows. */
  ConfigurationStatus getConfiguration();

  /** Adds a server that votes. */
  CompletableFuture<ChangeResult> addVoter(
      String id, String address, long prevIndex, Duration timeout);

  /** Adds a server that does not vote. */
  CompletableFuture<ChangeResult> addNonvoter(
      String id, String address, long prevIndex, Duration timeout);

  /** Takes away the vote of a server. */
  CompletableFuture<ChangeResult> demoteVoter(String id, long prevIndex, Duration timeout);

  /** Removes a server. */
  CompletableFuture<ChangeResult> removeServer(String id, long prevIndex, Duration timeout);

  /** Transfers leadership to the voter with the most complete log. */
  CompletableFuture<@Nullable Void> leadershipTransfer();

  /** Transfers leadership to this server. */
  CompletableFuture<@Nullable Void> leadershipTransferToServer(String id);
}
