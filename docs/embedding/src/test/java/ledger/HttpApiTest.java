package ledger;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.snapshots.Raft;
import io.raftlessons.snapshots.RaftBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends unusual and wrong requests to servers in this process. */
class HttpApiTest {
  @TempDir Path directory;
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private final HttpClient client = HttpClient.newHttpClient();
  private int firstPort;
  private String httpAddress;

  @BeforeEach
  void startLeader() throws IOException {
    firstPort = new Servers(directory).firstPort;
    httpAddress = LedgerServer.HOST + ":" + (firstPort + HttpApi.PORT_OFFSET);
    var http =
        HttpServer.create(
            new InetSocketAddress(LedgerServer.HOST, firstPort + HttpApi.PORT_OFFSET), 0);
    http.createContext("/", start(1, true));
    http.start();
    resources.push(() -> http.stop(0));
    Servers.patiently("a leader").until(() -> put("/accounts/a", "9").equals("200 DONE\n"));
  }

  @AfterEach
  void stop() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  @Test
  void textIsStoredAsSentOrRefusedWithTheCause() throws Exception {
    String memo = " Grüße 😀\0\uFEFF\uFFFD %20+\r\n\tend \n";
    assertThat(put("/transfers/t1", "a a 1 " + memo + "\r\n")).isEqualTo("200 DONE\n");
    assertThat(send("GET", "/transfers/t1", new byte[0])).endsWith(" a a 1 " + memo + "\n");
    assertThat(send("PUT", "/transfers/t2", "a a 1 Grüße".getBytes(ISO_8859_1)))
        .startsWith("400 The body is not UTF-8 at byte 8");
    assertThat(put("/transfers/t2", "\uFEFFa a 1")).startsWith("400").contains("byte order mark");
    assertThat(put("/transfers/t2", "a a 1 " + "ü".repeat(4 << 20))).startsWith("413");
    assertThat(put("/transfers/t%32", "a a 1")).startsWith("400");
    assertThat(put("/transfers/t+2", "a a 1")).startsWith("400");
    assertThat(send("GET", "/transfers/t2", new byte[0])).startsWith("404");
  }

  @Test
  void foreignHostIsRefused() throws IOException {
    assertThat(getBalanceAs("localhost")).startsWith("HTTP/1.1 200");
    assertThat(getBalanceAs("page.test")).startsWith("HTTP/1.1 403").contains("as localhost");
    assertThat(getBalanceAs("localhost.page.test")).startsWith("HTTP/1.1 403");
  }

  @Test
  @Tag("slow")
  void wrongJoinFailsWithAdviceAndDoesNotBlockTheCorrectedOne() throws Exception {
    start(2, false);
    assertThat(put("/members/typo", address(2))).startsWith("503").contains("with this id");
    assertThat(put("/members/s2", address(2))).isEqualTo("200 DONE\n");
  }

  @Test
  @Tag("slow")
  void healthyServerIsRemovedBesideADeadOneOnlyByForce() throws Exception {
    for (int number = 2; number <= 3; number++) {
      start(number, false);
      assertThat(put("/members/s" + number, address(number))).isEqualTo("200 DONE\n");
    }
    resources.pop().close(); // the Raft server s3
    assertThat(send("DELETE", "/members/s2", new byte[0]))
        .startsWith("409")
        .contains("s3 does not answer");
    assertThat(put("/accounts/b", "1")).isEqualTo("200 DONE\n");
    assertThat(send("DELETE", "/members/s2?force=true", new byte[0])).contains("LOGGED");
  }

  private HttpApi start(int number, boolean bootstrap) throws IOException {
    String id = "s" + number;
    RaftBuilder builder = Raft.builder(RaftConfig.defaults(id)).listen(address(number));
    if (bootstrap) {
      builder.bootstrap();
    }
    Ledger ledger = Ledger.open(directory.resolve(id));
    resources.push(ledger);
    Raft raft = builder.open(directory.resolve(id).resolve("raft"), ledger);
    resources.push(raft);
    return new HttpApi(raft, ledger);
  }

  private String address(int number) {
    return LedgerServer.HOST + ":" + (firstPort + number - 1);
  }

  /** Returns the whole response. Uses a socket, because the JDK's client sets the host itself. */
  private String getBalanceAs(String host) throws IOException {
    int port = firstPort + HttpApi.PORT_OFFSET;
    try (Socket socket = new Socket(LedgerServer.HOST, port)) {
      String request = "GET /accounts/a HTTP/1.0\r\nHost: " + host + ":" + port + "\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  private String put(String path, String body) throws Exception {
    return send("PUT", path, body.getBytes(UTF_8));
  }

  private String send(String method, String path, byte[] body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + httpAddress + path))
            .method(method, BodyPublishers.ofByteArray(body))
            .timeout(Duration.ofSeconds(30))
            .build();
    var response = client.send(request, BodyHandlers.ofString());
    return response.statusCode() + " " + response.body();
  }
}
