package io.raftlessons.emptypage.run.finale;

import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.replica.RaftReplica;
import io.raftlessons.emptypage.run.ClusterData;
import io.raftlessons.emptypage.run.Finale;
import io.raftlessons.emptypage.run.LabServer;
import io.raftlessons.emptypage.run.LocalCluster;
import io.raftlessons.emptypage.run.Program;
import io.raftlessons.emptypage.run.Service;
import io.raftlessons.emptypage.run.SnapshotBucket;
import io.raftlessons.emptypage.run.archive.ArchiveFolders;
import io.raftlessons.emptypage.run.archive.Backup;
import io.raftlessons.kvstore.LabNode;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Adds the ingress, the archive and chaos to the runner of lesson 2. */
public final class FinaleParts implements Finale {
  private static final Program OURS = new Program(5, true);

  @Override
  public Service service(
      Implementation classes, LabServer server, RaftReplica<?> replica, RandomGenerator random) {
    Ingress.Factory ingress = classes.ingress().orElseGet(OURS::ingress);
    return new LabNode(server, replica, classes.store().orElseThrow(), ingress, random);
  }

  @Override
  public String describe(String command) {
    return LabNode.describe(command);
  }

  @Override
  public Uploads startUploads(
      SnapshotBucket bucket,
      Program program,
      Map<String, byte[]> classes,
      ClusterData data,
      LocalCluster cluster,
      PrintStream out)
      throws IOException {
    ArchiveFolders archive =
        new ArchiveFolders(
            bucket,
            program.simpleName("Archive"),
            program.archive(classes),
            OURS.archive(Map.of()));
    Backup backup = new Backup(archive, data, cluster, out);
    backup.start();
    return backup;
  }

  @Override
  public boolean chaos(LocalCluster cluster, PrintStream out, int seconds)
      throws IOException, InterruptedException {
    return new ChaosCommand(cluster, out).run(seconds);
  }
}
