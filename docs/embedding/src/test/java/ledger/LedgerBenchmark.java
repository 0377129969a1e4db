package ledger;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Measures the ledger with a large state and with crashes. The README describes the options. */
class LedgerBenchmark {
  private static final int SMALL_MIB = Integer.getInteger("ledger.small", 10);
  private static final int LARGE_MIB = Integer.getInteger("ledger.large", 1024);
  private static final int RESTARTS = Integer.getInteger("ledger.restarts", 3);
  private static final int KILLS = Integer.getInteger("ledger.kills", 50);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void largeStateCausesNoElectionAndNoSlowRestart() throws Exception {
    try (var servers = new Servers(directory)) {
      servers.start(1, 2, 3);
      try (var load = new Load(servers)) {
        load.fill(SMALL_MIB);
        double small = restartSeconds(servers, load);
        load.fillOffline(LARGE_MIB - SMALL_MIB);
        load.fill(1);
        double ratio = restartSeconds(servers, load) / small;
        System.out.printf(
            Locale.ROOT, "restart with %d MiB against %d MiB: %.2f%n", LARGE_MIB, SMALL_MIB, ratio);
        long elections = snapshotAndAddServer(servers, load);
        System.out.println("elections: " + elections);
        load.verifyDatabases();
        assertThat(elections).as("elections").isZero();
        assertThat(ratio).as("ratio of the restart times").isLessThanOrEqualTo(2);
      }
    }
  }

  @Test
  void killedServersCountEachTransferOnce() throws Exception {
    try (var servers = new Servers(directory)) {
      servers.start(1, 2, 3);
      try (var load = new Load(servers)) {
        load.fill(SMALL_MIB);
        load.start();
        int kills = 0;
        int ofLeader = 0;
        int inRestore = 0;
        for (int round = 0; kills < KILLS; round++) {
          int victim = 1 + round % LedgerCluster.SIZE;
          ofLeader += victim == load.leader() ? 1 : 0;
          if (round % 4 == 0) {
            inRestore += Crashes.killBeforeAndInRestore(servers, load, victim) ? 1 : 0;
            kills += 2;
          } else {
            Crashes.killAndRestart(servers, load, victim);
            kills++;
          }
          System.out.printf(
              Locale.ROOT,
              "%d kills, %d of a leader, %d in a restore%n",
              kills,
              ofLeader,
              inRestore);
        }
        load.verifyDatabases();
        System.out.printf(
            Locale.ROOT, "The databases are equal, with %d transfers.%n", load.confirmed());
        assertThat(inRestore).as("kills during a restore").isPositive();
      }
    }
  }

  /** Returns the median time from the start of a killed follower to its first linearizable read. */
  private static double restartSeconds(Servers servers, Load load) throws IOException {
    int follower = 1 + load.leader() % LedgerCluster.SIZE;
    servers.get(follower, "/accounts/bob");
    servers.call(follower, "POST", "/snapshots/", "");
    double[] seconds = new double[RESTARTS];
    for (int i = 0; i < RESTARTS; i++) {
      servers.kill(follower);
      long start = System.nanoTime();
      servers.start(follower);
      servers.get(follower, "/accounts/bob");
      seconds[i] = (System.nanoTime() - start) / 1e9;
      System.out.printf(Locale.ROOT, "restart: %.2f s%n", seconds[i]);
    }
    Arrays.sort(seconds);
    return seconds[RESTARTS / 2];
  }

  /** Takes a snapshot and adds a server under load. Returns by how much the term has grown. */
  private static long snapshotAndAddServer(Servers servers, Load load) throws IOException {
    int leader = load.leader();
    long term = Long.parseLong(servers.get(leader, "/stats/term"));
    load.start();
    load.awaitMore(10);
    measure("snapshot", load, () -> servers.call(leader, "POST", "/snapshots/", ""));
    servers.start(4);
    servers.get(4, "/stats/term");
    String address = LedgerServer.HOST + ":" + (servers.firstPort + 3);
    measure("new server", load, () -> servers.call(leader, "PUT", "/members/s4", address));
    load.stop();
    servers.get(4, "/accounts/bob");
    assertThat(servers.log(4)).contains("Restored the ledger");
    return Long.parseLong(servers.get(leader, "/stats/term")) - term;
  }

  private static void measure(String name, Load load, Runnable work) {
    long transfers = load.confirmed();
    long start = System.nanoTime();
    work.run();
    System.out.printf(
        Locale.ROOT,
        "%s: %.1f s, with %d transfers meanwhile%n",
        name,
        (System.nanoTime() - start) / 1e9,
        load.confirmed() - transfers);
  }
}
