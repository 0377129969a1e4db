package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.cluster.launcher.Commands.Result;
import io.raftlessons.cluster.node.StoppedNodes;
import io.raftlessons.cluster.partition.ChainRecovery;
import io.raftlessons.runtime.Disk;
import io.raftlessons.runtime.FileTrees;
import io.raftlessons.runtime.RealDisk;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code cluster recover} with the two survivors of five nodes. */
@Tag("cluster")
class RecoverCommandTest {
  private static final Set<String> CHANGES =
      Set.of("open", "rename", "delete", "createDirectories", "writeAt", "truncate");

  @TempDir Path temporary;

  private Path data;
  private Commands cluster;
  private LostMajority history;

  /** The number of changes of files that {@link #killable} still allows. */
  private int changesLeft;

  @BeforeEach
  void startCluster() {
    data = temporary.resolve("data");
    cluster = new Commands(data);
    history = new LostMajority(config());
    history.write(0, 10);
    history.write(1, 10);
  }

  private ClusterConfig config() {
    return ConfigLoader.load(Map.of(), cluster.environment);
  }

  private void letMissWrites(String node) throws IOException {
    history.world.crash(node);
    history.write(0, 30);
    history.loseNodes1To3();
  }

  /** Node-4 has 20 further records of partition 1, and node-5 has 30 of partition 0. */
  private void letEachLeadInOnePartition() throws IOException {
    history.world.network().cut("node-1", "node-4");
    history.world.network().cut("node-2", "node-5");
    history.write(0, 30);
    history.write(1, 20);
    history.loseNodes1To3();
  }

  private void assertRecovered(Result result, int kept, int moved) throws IOException {
    assertThat(result.err()).isEmpty();
    assertThat(result.out())
        .contains("the data of node-" + moved + " is in " + data.resolve("set-aside/1"))
        .contains("node-" + kept + " is now the only member");
    assertThat(new ClusterDirectory(data).nodes()).containsExactly(kept);
    assertThat(StoppedNodes.voters(config(), LostMajority.IDENTITY, kept))
        .containsExactly("node-" + kept);
    assertThat(data.resolve("set-aside/1/node-" + moved + "/partitions/log")).isNotEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource({"4, 5", "5, 4"})
  void survivorWithAllRecordsContinuesAndTheOtherIsMoved(int stale, int fresh) throws IOException {
    letMissWrites("node-" + stale);
    Result result = cluster.run("recover", "--yes");
    assertThat(result.out())
        .contains("41 records, epoch", "No survivor keeps more than node-" + fresh);
    assertRecovered(result, fresh, stale);
  }

  @Test
  void yesTakesTheMostRecordsIfNoSurvivorIsBestEverywhere() throws IOException {
    letEachLeadInOnePartition();
    Result result = cluster.run("recover", "--yes");
    assertThat(result.out())
        .containsPattern("total records +42 +52\n")
        .contains("No survivor is best everywhere", "node-4 is ahead of node-5 in partition 1\n");
    assertRecovered(result, 5, 4);
  }

  @Test
  void operatorChoosesWithTheAnswer() throws IOException {
    letEachLeadInOnePartition();
    Commands.assertFails(cluster.answering("3\n", "recover"), "Choose one of 4, 5");
    Result result = cluster.answering("4\n", "recover");
    assertThat(result.out()).contains("answer with its number: 4, 5");
    assertRecovered(result, 4, 5);
  }

  @Test
  void operatorChoosesWithTheFlag() throws IOException {
    letEachLeadInOnePartition();
    Result result = cluster.run("recover", "--keep", "4", "--yes");
    assertThat(result.out()).contains("node-5 is ahead of node-4 in partition 0\n");
    assertRecovered(result, 4, 5);
  }

  @Test
  void survivorWithDamagedRecordsIsMovedAndNotChosen() throws IOException {
    letMissWrites("node-4");
    try (Stream<Path> files = Files.list(data.resolve("node-5/partitions/log"))) {
      for (Path file : files.toList()) {
        Files.writeString(file, "damaged".repeat(1_000));
      }
    }
    Commands.assertFails(cluster.run("recover", "--keep=5", "--yes"), "Choose one of 4");
    Result result = cluster.run("recover", "--yes");
    assertThat(result.out()).contains("node-5 has data that cannot be read");
    assertRecovered(result, 4, 5);
  }

  @Test
  void noClusterStartsFromTheMovedNodesAndWipeNamesThem() throws IOException {
    letMissWrites("node-4");
    cluster.run("recover", "--yes");
    for (String place : List.of("set-aside", "set-aside/1")) {
      assertThatThrownBy(() -> new ClusterDirectory(data.resolve(place)).identity("raft-lessons"))
          .hasMessageContaining("is not a cluster's directory");
    }
    assertThat(cluster.answering("y\n", "wipe").out()).contains("including the nodes in set-aside");
    assertThat(data).doesNotExist();
  }

  @Test
  void secondRecoveryOverwritesNoMovedNode() throws IOException {
    letMissWrites("node-4");
    cluster.run("recover", "--yes");
    Files.createDirectory(data.resolve("node-4"));
    assertThat(cluster.run("recover", "--yes").out()).contains("set-aside/2");
    assertThat(data.resolve("set-aside/1/node-4/partitions")).exists();
  }

  /**
   * The operator has chosen the survivor with fewer records. Node-3 has left an empty directory.
   */
  @Test
  @Tag("slow")
  void recoveryThatIsKilledAtAnyChangeCanBeRepeated() throws IOException {
    letMissWrites("node-4");
    Files.createDirectory(data.resolve("node-3"));
    Path original = data;
    boolean isKilled = true;
    for (int changes = 0; isKilled; changes++) {
      data = temporary.resolve("killed-" + changes);
      copy(original, data);
      cluster.environment.put("RAFT_DATA_DIR", data.toString());
      isKilled = isKilledAfter(changes);
      Disk chosen = new RealDisk(data.resolve("node-4"));
      boolean hasChosen = ChainRecovery.hasBegun(chosen);
      if (hasChosen && StoppedNodes.voters(config(), LostMajority.IDENTITY, 4).size() > 1) {
        assertThatThrownBy(() -> ChainRecovery.requireNotInterrupted(chosen))
            .hasMessageContaining("run that command again");
      }

      assertThat(cluster.run("recover", "--yes").err()).as("after %s changes", changes).isEmpty();

      int kept = hasChosen ? 4 : 5;
      ChainRecovery.requireNotInterrupted(new RealDisk(data.resolve("node-" + kept)));
      assertThat(new ClusterDirectory(data).nodes()).containsExactly(kept);
      assertThat(StoppedNodes.voters(config(), LostMajority.IDENTITY, kept)).hasSize(1);
      assertThat(data.resolve("set-aside/1/node-3")).exists();
      assertThat(data.resolve("set-aside/1/node-" + (hasChosen ? 5 : 4) + "/partitions")).exists();
      FileTrees.delete(data);
    }
  }

  private boolean isKilledAfter(int changes) throws IOException {
    changesLeft = changes;
    List<Integer> others = List.of(3, 5);
    Disk own = killable(Disk.class, new RealDisk(data.resolve("node-4")));
    RecoverySteps steps = new RecoverySteps(LostMajority.IDENTITY, 4, own);
    try {
      for (RecoverySteps.Step step : steps.list(others, SetAside.choose(data, others, false), "")) {
        countChange();
        step.run();
      }
      return false;
    } catch (IOException e) {
      assertThat(e).hasStackTraceContaining("killed");
      return true;
    }
  }

  private void countChange() throws IOException {
    if (changesLeft-- <= 0) {
      throw new IOException("killed");
    }
  }

  /** Returns a disk or a file that refuses all changes when {@link #changesLeft} is used up. */
  private <T> T killable(Class<T> type, T real) {
    Object proxy =
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (self, method, arguments) -> {
              // The thread that prepares the next file of a log would make the count vary.
              boolean counts = !Thread.currentThread().getName().endsWith("preallocation");
              if (counts && CHANGES.contains(method.getName())) {
                countChange();
              }
              try {
                Object result = method.invoke(real, arguments);
                return result instanceof Disk.File file ? killable(Disk.File.class, file) : result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
    return type.cast(proxy);
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }
}
