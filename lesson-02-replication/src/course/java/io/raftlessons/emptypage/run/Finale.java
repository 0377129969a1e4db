package io.raftlessons.emptypage.run;

import io.raftlessons.course.UsageException;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.replica.RaftReplica;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.random.RandomGenerator;

/** The parts of {@code ./lab raft run} that lesson 5 adds: the ingress, the archive and chaos. */
public interface Finale {
  /** Returns the implementation in lesson 5. */
  static Finale load() {
    return find()
        .orElseThrow(() -> new UsageException("run this command in the directory of lesson 5"));
  }

  /** Returns the implementation; empty before lesson 5. */
  static Optional<Finale> find() {
    return ServiceLoader.load(Finale.class).findFirst();
  }

  /** Creates the store and the ingress of one server. */
  Service service(
      Implementation classes, LabServer server, RaftReplica<?> replica, RandomGenerator random);

  /** Returns the command of an entry in a form that people can read. */
  String describe(String command);

  /** Starts to publish snapshots with the program's archive, which may be among the class files. */
  Uploads startUploads(
      SnapshotBucket bucket,
      Program program,
      Map<String, byte[]> classes,
      ClusterData data,
      LocalCluster cluster,
      PrintStream out)
      throws IOException;

  /** Causes faults while clients call. Returns true if all answers are linearizable. */
  boolean chaos(LocalCluster cluster, PrintStream out, int seconds)
      throws IOException, InterruptedException;

  /** The running uploads of snapshots to S3. */
  public interface Uploads extends Closeable {
    /**
     * Gives new directories to the voters of the snapshot in S3. No server may have a directory.
     */
    void restore() throws IOException, InterruptedException;

    /**
     * Uploads a new snapshot, deletes the directories of all servers, and restores them from S3.
     */
    void wipe() throws IOException, InterruptedException;

    /** Returns a line about the snapshot in the bucket. */
    String describe();
  }
}
