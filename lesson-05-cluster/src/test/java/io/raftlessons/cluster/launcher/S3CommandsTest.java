package io.raftlessons.cluster.launcher;

import static io.raftlessons.cluster.launcher.Commands.assertFails;
import static io.raftlessons.cluster.launcher.Commands.assertRefusesPort;
import static io.raftlessons.snapshots.TestSnapshots.content;
import static io.raftlessons.snapshots.TestSnapshots.meta;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.cluster.launcher.Commands.Result;
import io.raftlessons.cluster.node.Restoration;
import io.raftlessons.cluster.s3.EmbeddedS3;
import io.raftlessons.cluster.s3.S3SnapshotStore;
import io.raftlessons.cluster.s3.SnapshotOwner;
import io.raftlessons.cluster.s3.SnapshotRefusedException;
import io.raftlessons.cluster.s3.UnconditionalS3Server;
import io.raftlessons.runtime.RealDisk;
import io.raftlessons.snapshots.FileSnapshotStore;
import io.raftlessons.snapshots.SnapshotSource;
import io.raftlessons.snapshots.TestSnapshots;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;

/** Tests the commands that work with snapshots in S3. Starts no node. */
@Tag("slow")
@Tag("cluster")
@Tag("release")
class S3CommandsTest {
  private static final AwsBasicCredentials USER =
      AwsBasicCredentials.create("somebody", "a-secret-of-somebody");

  @TempDir Path temporary;

  private Path data;
  private Commands cluster;

  @BeforeEach
  void prepare() throws IOException {
    data = temporary.resolve("raft-data");
    cluster = new Commands(data);
    cluster.useS3();
  }

  @Test
  void s3PortInUseIsReportedWithTheSettingToChange() throws IOException {
    // The command 'snapshots' needs the port only if a store exists.
    EmbeddedS3.start(ConfigLoader.load(Map.of(), cluster.environment)).close();
    int port = cluster.s3Port();
    try (ServerSocket taken = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      assertThat(taken.isBound()).isTrue();
      assertRefusesPort(
          cluster.run("up"),
          "port " + port + " on 127.0.0.1 is not free",
          "the store for snapshots needs it as its S3 port",
          "Set another port with --s3-port or S3_PORT_OVERRIDE");
      assertFails(cluster.run("snapshots"), "--s3-port");
      assertThat(data.resolve("node-1")).doesNotExist();
    }
  }

  @Test
  void commandsDoNotCreateAMissingS3Store() {
    assertFails(
        cluster.run("snapshots"),
        "there is no S3 store in "
            + data
            + ". If the snapshots are in another one, set RAFT_WORKER__SNAPSHOTS__AWS_ENDPOINT_URL");
    assertFails(cluster.run("restore", "--from-s3"), "there is no S3 store in " + data);
    cluster.environment.put("RAFT_WORKER__SNAPSHOTS__DESTINATION", "none");
    assertFails(cluster.run("snapshots"), "RAFT_WORKER__SNAPSHOTS__DESTINATION is 'none'");
  }

  @Test
  void wipeAnnouncesThatItDeletesSnapshots() throws IOException {
    new ClusterDirectory(data).create();
    new ClusterDirectory(data).identity("raft-lessons");
    assertThat(cluster.answering("n\n", "wipe").out())
        .endsWith("Delete all data of the cluster in " + data + "? [y/N] ");
    Files.createDirectories(data.resolve("s3/objects/raft"));
    assertThat(cluster.answering("n\n", "wipe").out())
        .endsWith(", and all snapshots in its S3 store? [y/N] ");
    assertThat(cluster.run("wipe", "--help").out()).contains("with all its snapshots");
    assertThat(cluster.answering("y\n", "wipe").code()).isZero();
    assertThat(data).doesNotExist();
  }

  /**
   * The first restore was killed after it had claimed the bucket, but before the nodes' directories
   * got their names.
   */
  @Test
  void interruptedRestoreCanBeRepeatedAndOldClusterIsRefused() throws Exception {
    try (EmbeddedS3 store = startS3Store()) {
      assertThat(store.credentials()).isEqualTo(USER);
      assertFails(
          cluster.run("restore", "--from-s3"), "there are no snapshots in s3://raft/snapshots");

      ClusterConfig config = ConfigLoader.load(Map.of(), cluster.environment);
      ClusterIdentity old = ClusterIdentity.create("raft-lessons");
      try (S3SnapshotStore bucket = S3SnapshotStore.of(config, owner(old)).orElseThrow()) {
        upload(bucket, 10);
        upload(bucket, 20);

        Path unfinished = data.resolve("restore.tmp");
        try (S3SnapshotStore same = S3SnapshotStore.ofLostCluster(config)) {
          new Restoration(config, ClusterIdentity.create("raft-lessons"))
              .takeOver(unfinished, same, Optional.empty());
        }
        assertThat(unfinished.resolve("node-3")).exists();
        Result again = cluster.run("restore", "--from-s3");
        assertThat(again.err()).isEmpty();
        assertThat(again.out())
            .contains(
                "restored cluster raft-lessons up to index 20",
                "former owners",
                "3-10-5",
                "3-20-5");
        assertThat(unfinished).doesNotExist();
        assertThat(data.resolve("node-3")).exists();

        assertThatExceptionOfType(SnapshotRefusedException.class)
            .isThrownBy(() -> upload(bucket, 30))
            .withMessageContaining("Set another destination for this cluster");
      }
      assertThat(cluster.run("snapshots").out())
          .contains("snapshots of cluster raft-lessons in s3://raft/snapshots", " 20 ")
          .doesNotContain(USER.secretAccessKey(), USER.accessKeyId());
    }
  }

  @Test
  void restoreUsesAnOlderSnapshotIfTheNewestIsLost() throws Exception {
    try (EmbeddedS3 store = startS3Store()) {
      assertThat(store.credentials()).isEqualTo(USER);
      ClusterConfig config = ConfigLoader.load(Map.of(), cluster.environment);
      ClusterIdentity old = ClusterIdentity.create("raft-lessons");
      try (S3SnapshotStore bucket = S3SnapshotStore.of(config, owner(old)).orElseThrow()) {
        upload(bucket, 10);
        upload(bucket, 20);
      }
      Path newest;
      try (var files = Files.walk(temporary.resolve("s3/objects"))) {
        newest =
            files
                .filter(file -> file.toString().contains("lsn_00000000000000000020"))
                .filter(file -> file.endsWith("state.bin"))
                .findFirst()
                .orElseThrow();
      }
      Files.delete(newest);
      assertFails(cluster.run("restore", "--from-s3", "--snapshot=3-20-5"), "nothing was restored");
      Files.delete(newest.resolveSibling("meta.json"));
      assertThat(cluster.run("snapshots").out()).containsPattern("3-20-5 .* damaged");
      assertThat(cluster.run("restore", "--from-s3").out()).contains("up to index 10");
    }
  }

  @Test
  void drillRestoresTheChosenSnapshotAndChangesNothingInTheStore() throws Exception {
    EmbeddedS3 store = startS3Store();
    try (store) {
      uploadAsProduction();
      List<Path> before = objects();
      cluster.environment.put("RAFT_WORKER__SNAPSHOTS__DESTINATION", "none");
      String from = "--from=s3://raft/snapshots/";
      assertFails(cluster.run("restore", "--from=none"), "must be s3://bucket/prefix");
      assertFails(cluster.run("restore", from, "--snapshot=7"), "'cluster snapshots' lists");
      assertFails(cluster.run("restore", "b.zip", "--snapshot=7"), "leave out --snapshot");

      assertThat(cluster.run("restore", from, "--snapshot=3-10-5", "--node-name=node-1").out())
          .contains("restored cluster production", "up to index 10", "unfinished calls");
      assertThat(objects()).isEqualTo(before);
    }
  }

  @Test
  @Timeout(120)
  void newClusterBesideSnapshotsNamesTheRestore() throws Exception {
    EmbeddedS3 store = startS3Store();
    try (store) {
      List<String> warnings = new ArrayList<>();
      UnusedDestinationCheck check =
          new UnusedDestinationCheck(
              ConfigLoader.load(Map.of(), cluster.environment), warnings::add);
      uploadAsProduction();
      check.run(new ClusterDirectory(data));
      String restore = "'cluster restore --from-s3'";
      assertThat(warnings)
          .singleElement()
          .asString()
          .containsSubsequence("cluster production", restore, "another destination");

      String setting = "worker.snapshots.require-unused-destination";
      assertThatThrownBy(() -> warningsOfNode(Map.of("bootstrap-expect", "3")))
          .hasMessageContainingAll(restore, setting + " to false");
      String addresses = "metadata-client.addresses";
      assertThatThrownBy(() -> warningsOfNode(Map.of(addresses, "raft-1:5122,raft-2:5122")))
          .hasMessageContaining(restore);
      assertThat(warningsOfNode(Map.of(addresses, "raft-1:5122"))).hasSize(1);
      assertThat(warningsOfNode(Map.of())).hasSize(1);
      assertThat(warningsOfNode(Map.of("bootstrap-expect", "3", setting, "false"))).hasSize(1);
      assertThat(
              warningsOfNode(
                  Map.of("bootstrap-expect", "3", "worker.snapshots.destination", "s3://nowhere")))
          .singleElement()
          .asString()
          .contains("cannot find out");

      cluster.environment.put("RAFT_WORKER__SNAPSHOTS__REQUIRE_UNUSED_DESTINATION", "true");
      assertFails(cluster.run("up"), restore);
      assertFails(cluster.run("node", "--node-name=node-1", "--auto-provision"), restore);
      assertFails(
          cluster.run("up", "--worker.snapshots.destination=s3://nowhere"), "cannot find out");
      assertThat(data.resolve(ClusterIdentity.FILE)).doesNotExist();
    }
  }

  private List<String> warningsOfNode(Map<String, String> flags) {
    Map<String, String> inherited = ConfigLoader.load(flags, cluster.environment).environment();
    List<String> warnings = new ArrayList<>();
    UnusedDestinationCheck.ofNode(ConfigLoader.load(Map.of(), inherited), warnings::add)
        .run(new ClusterDirectory(data));
    return warnings;
  }

  @Test
  void commandSetsTheSystemPropertiesOfTheNodes() {
    cluster.run("snapshots", "--jvm-options=-Xss1m -Draft.test.store=a=b");
    assertThat(System.clearProperty("raft.test.store")).isEqualTo("a=b");
  }

  @Test
  void commandTakesSettingsFromTheLauncherOnlyForTheSameStore() {
    URI endpoint = URI.create("http://127.0.0.1:1");
    useStoreAt(endpoint);
    var launcher = StoreSettings.toJson(ConfigLoader.load(Map.of(), cluster.environment));
    var prefix = Map.of("worker.snapshots.destination", "s3://raft/other");
    var otherStore = Map.of("worker.snapshots.aws-endpoint-url", "http://127.0.0.1:2");

    ClusterConfig same = StoreSettings.merge(ConfigLoader.load(prefix, Map.of()), launcher);
    assertThat(same.s3Endpoint()).isEqualTo(endpoint);
    assertThat(same.s3Keys()).contains(USER);
    assertThat(same.snapshotDestination().orElseThrow().prefix()).isEqualTo("other");
    assertThat(StoreSettings.merge(ConfigLoader.load(otherStore, Map.of()), launcher).s3Keys())
        .isEmpty();
  }

  private void uploadAsProduction() throws IOException {
    ClusterConfig config = ConfigLoader.load(Map.of(), cluster.environment);
    try (S3SnapshotStore bucket =
        S3SnapshotStore.of(config, new SnapshotOwner("production", 7)).orElseThrow()) {
      upload(bucket, 10);
      upload(bucket, 20);
    }
  }

  private List<Path> objects() throws IOException {
    try (var files = Files.walk(temporary.resolve("s3/objects"))) {
      return files.sorted().toList();
    }
  }

  @Test
  void checkOfAStoreLeavesNoObjects() throws Exception {
    try (EmbeddedS3 store = startS3Store()) {
      Result result = cluster.run("snapshots", "--check");
      assertThat(result.err()).isEmpty();
      assertThat(result.out())
          .contains("ok: it refuses to replace an object (If-None-Match)")
          .endsWith("s3://raft/snapshots at " + store.endpoint() + " can store the snapshots\n");
      try (var files = Files.walk(temporary.resolve("s3/objects"))) {
        assertThat(files.filter(Files::isRegularFile)).isEmpty();
      }
      cluster.environment.put("RAFT_WORKER__SNAPSHOTS__DESTINATION", "s3://nowhere/snapshots");
      assertFails(cluster.run("snapshots", "--check"), "there is no bucket nowhere");
    }
  }

  /** The snapshots come from a cluster whose operator had accepted the risk. */
  @Test
  void restoreNamesTheSettingForAStoreThatIgnoresConditions() throws Exception {
    try (UnconditionalS3Server store = new UnconditionalS3Server("raft")) {
      useStoreAt(store.endpoint());
      assertFails(cluster.run("snapshots", "--check"), "replaces objects", "If-None-Match");
      String risk = "RAFT_WORKER__SNAPSHOTS__REQUIRE_CONDITIONAL_WRITES";
      cluster.environment.put(risk, "false");
      ClusterConfig config = ConfigLoader.load(Map.of(), cluster.environment);
      SnapshotOwner old = owner(ClusterIdentity.create("raft-lessons"));
      try (S3SnapshotStore bucket = S3SnapshotStore.of(config, old).orElseThrow()) {
        upload(bucket, 10);
      }
      cluster.environment.remove(risk);
      assertThat(cluster.run("snapshots").out()).contains(" 10 ");
      assertFails(cluster.run("restore", "--from-s3"), "nothing was restored: ", risk + "=false");
      assertThat(data.resolve("node-1")).doesNotExist();
    }
  }

  /** Starts an S3 store that does not belong to a cluster, so it keeps running without one. */
  private EmbeddedS3 startS3Store() throws IOException {
    EmbeddedS3 store =
        EmbeddedS3.start(temporary.resolve("s3"), 0, Optional.of(USER), List.of("raft"));
    useStoreAt(store.endpoint());
    return store;
  }

  private void useStoreAt(URI endpoint) {
    String prefix = "RAFT_WORKER__SNAPSHOTS__";
    cluster.environment.put(prefix + "AWS_ENDPOINT_URL", endpoint.toString());
    cluster.environment.put(prefix + "AWS_ACCESS_KEY_ID", USER.accessKeyId());
    cluster.environment.put(prefix + "AWS_SECRET_ACCESS_KEY", USER.secretAccessKey());
  }

  private static SnapshotOwner owner(ClusterIdentity cluster) {
    return new SnapshotOwner(cluster.name(), cluster.fingerprint());
  }

  private void upload(S3SnapshotStore bucket, long index) throws IOException {
    FileSnapshotStore local =
        FileSnapshotStore.open(
            new RealDisk(temporary.resolve("local-" + index)),
            () -> 5,
            FileSnapshotStore.Options.defaults(""));
    String id = TestSnapshots.publish(local, meta(index), content(3000, index)).getId();
    try (SnapshotSource source = local.open(id)) {
      bucket.upload(source);
    }
  }
}
