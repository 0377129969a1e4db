package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.cluster.config.Settings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("cluster")
class PortCheckTest {
  @TempDir Path data;

  @ParameterizedTest(name = "connected to itself: {0}")
  @ValueSource(booleans = {false, true})
  @EnabledOnOs(OS.LINUX)
  @Tag("slow")
  @Tag("release")
  void portThatAClientHoldsIsAwaited(boolean toItself) throws IOException {
    Commands commands = new Commands(data);
    int port = commands.port(3, Settings.Listener.ADMIN);
    ClusterConfig config = ConfigLoader.load(Map.of(), commands.environment);
    InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    Socket client = new Socket();
    client.bind(address);
    client.setSoLinger(true, 0); // Otherwise Linux keeps the port for a minute.
    try (ServerSocket server = new ServerSocket(0, 1, address.getAddress())) {
      client.connect(toItself ? address : server.getLocalSocketAddress());
      PortCheck.requireFree(
          config,
          3,
          why -> {
            assertThat(why)
                .startsWith("node-3 needs port " + port + ", but an outgoing connection");
            assertThatCode(client::close).doesNotThrowAnyException();
          });
      assertThat(client.isClosed()).isTrue();
    }
  }

  @Test
  void refusalNamesAllBusyPortsAndItsLastLineFreesTheWay() throws IOException {
    Commands commands = new Commands(data);
    commands.useS3();
    try (ServerSocket ingress = listen(commands.port(1, Settings.Listener.INGRESS));
        ServerSocket admin = listen(commands.port(3, Settings.Listener.ADMIN));
        ServerSocket s3 = listen(commands.s3Port())) {
      String refusal = commands.run("up").err();
      for (ServerSocket busy : List.of(ingress, admin, s3)) {
        assertThat(refusal).contains("port " + busy.getLocalPort() + " on 127.0.0.1 is not free");
      }

      Pattern.compile(" (\\w+)=(\\d+)")
          .matcher(refusal.substring(refusal.indexOf("\n  export ")))
          .results()
          .forEach(variable -> commands.environment.put(variable.group(1), variable.group(2)));
      ClusterConfig advised = ConfigLoader.load(Map.of(), commands.environment);
      assertThatCode(() -> PortCheck.requireAllFree(advised, Set.of(1, 2, 3), why -> {}))
          .doesNotThrowAnyException();
    }
  }

  private static ServerSocket listen(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
  }

  @Test
  void askingWhetherAServerAcceptsConnectionsKeepsNoPort() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    Socket client = new Socket();
    client.bind(new InetSocketAddress(loopback, 0));
    InetSocketAddress own = new InetSocketAddress(loopback, client.getLocalPort());
    try (ServerSocket server = new ServerSocket(0, 1, loopback)) {
      InetSocketAddress address = new InetSocketAddress(loopback, server.getLocalPort());
      assertThat(PortCheck.accepts(client, address)).isTrue();
      server.accept().close();
    }
    try (ServerSocket node = new ServerSocket()) {
      node.setReuseAddress(true);
      node.bind(own);
    }
  }

  @Test
  void socketThatConnectsToItselfIsNotTakenForAServer() throws IOException {
    Socket client = new Socket();
    client.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    assertThat(PortCheck.accepts(client, (InetSocketAddress) client.getLocalSocketAddress()))
        .isFalse();
  }
}
