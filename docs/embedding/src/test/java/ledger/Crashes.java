package ledger;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** Kills servers under load, and starts them again. */
final class Crashes {
  /** The number of snapshots that a server keeps. Its log reaches back to the oldest one. */
  private static final int KEPT_SNAPSHOTS = 2;

  private static final String RESTORING = "Restoring the ledger";

  private Crashes() {}

  /** Kills a server, starts it again, and waits until it has caught up. */
  static void killAndRestart(Servers servers, Load load, int victim) throws IOException {
    load.awaitMore(10);
    servers.kill(victim);
    servers.start(victim);
    servers.get(victim, "/accounts/bob");
  }

  /**
   * Kills a server twice: first so that it needs a snapshot, then when it has begun the restore.
   *
   * @return whether the second kill came before the end of the restore
   */
  static boolean killBeforeAndInRestore(Servers servers, Load load, int victim) throws IOException {
    servers.kill(victim);
    load.awaitMore(3 * Servers.TRAILING);
    for (int other : servers.running()) {
      for (int i = 0; i < KEPT_SNAPSHOTS; i++) {
        servers.call(other, "POST", "/snapshots/", "");
      }
    }
    servers.start(victim);
    var caughtUp =
        CompletableFuture.runAsync(
            () -> servers.get(victim, "/accounts/bob"), Thread.ofPlatform().daemon()::start);
    Servers.patiently("a restore")
        .until(() -> caughtUp.isDone() || servers.log(victim).contains(RESTORING));
    servers.kill(victim);
    String log = servers.log(victim);
    assertThat(log).as("output of s%s, which should need a snapshot", victim).contains(RESTORING);
    servers.start(victim);
    caughtUp.join();
    servers.get(victim, "/accounts/bob");
    return !log.contains("Restored the ledger");
  }
}
