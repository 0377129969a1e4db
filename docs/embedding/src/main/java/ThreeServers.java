import io.raftlessons.core.RaftConfig;
import io.raftlessons.membership.Configurations;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.wire.Configuration;
import java.io.IOException;
import java.nio.file.Path;

/** The start-up code of each server in a group of three. */
public final class ThreeServers {
  private static final long FINGERPRINT = 731_904_268; // Choose another number for each new group.

  /** The first members of the group. The leader makes all later changes. */
  private static final Configuration FOUNDERS =
      Configuration.newBuilder()
          .addServers(Configurations.voter("s1", "127.0.0.1:7001"))
          .addServers(Configurations.voter("s2", "127.0.0.1:7002"))
          .addServers(Configurations.voter("s3", "127.0.0.1:7003"))
          .build();

  public static Raft open(String id, String address, Path directory, StateMachine machine)
      throws IOException {
    var builder = Raft.builder(RaftConfig.builder(id).cluster(FINGERPRINT).build()).listen(address);
    if (Configurations.find(FOUNDERS, id) != null) {
      builder.bootstrap(FOUNDERS); // Any other server waits until the leader adds it.
    }
    return builder.open(directory, machine);
  }
}
