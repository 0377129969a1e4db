package ledger;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import ledger.Servers.Reply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the ledger over HTTP, on real processes. */
@Tag("slow")
@Timeout(300)
class LedgerClusterTest {
  @TempDir Path directory;

  @Test
  void oneCommandStartsThreeServersThatAnswerRequests() throws Exception {
    var servers = new Servers(directory);
    List<String> command = LedgerCluster.java(LedgerCluster.class);
    command.addAll(List.of(directory.resolve("a ledger").toString(), "" + servers.firstPort));
    Process launcher =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("output").toFile())
            .start();
    try {
      servers.call(1, "PUT", "/accounts/alice", "100\r\n");
      servers.call(2, "PUT", "/accounts/bob", "0");
      for (int number = 1; number <= 3; number++) {
        assertThat(servers.call(number, "PUT", "/transfers/t1", "alice bob 30 rent"))
            .isEqualTo(new Reply(200, "DONE"));
        assertThat(servers.get(number, "/accounts/bob")).isEqualTo("30");
      }
      assertThat(servers.get(3, "/transfers/t1")).matches("DONE \\S+ alice bob 30 rent");
      assertThat(servers.call(1, "PUT", "/transfers/t2", "alice bob 71"))
          .isEqualTo(new Reply(409, "INSUFFICIENT_FUNDS"));
      assertThat(servers.call(1, "PUT", "/transfers/t3", "alice bob -1").status()).isEqualTo(400);
      String tooLong = "alice bob 1 " + "m".repeat(Request.MAX_BYTES);
      assertThat(servers.call(1, "PUT", "/transfers/t3", tooLong).status()).isEqualTo(413);
      assertThat(servers.call(1, "GET", "/transfers/t3", "").status()).isEqualTo(404);
      assertThat(servers.call(1, "PUT", "/members/s4", "no address").status()).isEqualTo(400);
      assertThat(launcher.children()).hasSize(3);
    } finally {
      launcher.children().forEach(ProcessHandle::destroy);
      launcher.waitFor();
    }
  }

  @Test
  void killsUnderLoadLeaveEqualDatabasesWithEachTransferOnce() throws Exception {
    try (var servers = new Servers(directory)) {
      servers.start(1, 2, 3);
      try (var load = new Load(servers)) {
        load.fill(4);
        load.start();
        // A server keeps its log from its oldest snapshot on, so a restarted follower could catch
        // up from that log. The class Crashes must force the follower to restore a snapshot anyway.
        servers.running().forEach(number -> servers.call(number, "POST", "/snapshots/", ""));
        int victim = load.leader();
        Crashes.killBeforeAndInRestore(servers, load, victim);
        Crashes.killAndRestart(servers, load, victim);
        assertThat(servers.log(victim)).doesNotContain("Restoring the ledger");
        servers.kill(1);
        assertThat(load.leader()).isIn(2, 3);
        servers.start(1);
        load.verifyDatabases();
      }
    }
  }
}
