package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.cluster.config.ConfigLoader;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("cluster")
@Tag("release")
class HostNameCacheTest {
  private static final Duration LIMIT = Duration.ofSeconds(15);

  @TempDir Path temporary;

  /** Uses a JVM with the options of a node. */
  @Test
  void newAddressOfAHostIsFoundWithinSeconds() throws Exception {
    Path hosts = Files.writeString(temporary.resolve("hosts"), "127.0.0.2 moving-host\n");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(NodeCommand.jvmOptions(ConfigLoader.load(Map.of(), Map.of())));
    command.addAll(
        List.of(
            "-Djdk.net.hosts.file=" + hosts,
            "-cp",
            System.getProperty("java.class.path"),
            Lookup.class.getName(),
            hosts.toString()));
    assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero();
  }

  /** Looks a name up, changes its address, and waits until the JVM finds the new one. */
  static final class Lookup {
    public static void main(String[] arguments) throws Exception {
      assertThat(address()).isEqualTo("127.0.0.2");
      Files.writeString(Path.of(arguments[0]), "127.0.0.3 moving-host\n");
      await().atMost(LIMIT).until(() -> address().equals("127.0.0.3"));
    }

    private static String address() throws UnknownHostException {
      return InetAddress.getByName("moving-host").getHostAddress();
    }
  }
}
