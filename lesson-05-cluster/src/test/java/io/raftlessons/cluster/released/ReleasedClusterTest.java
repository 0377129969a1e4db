package io.raftlessons.cluster.released;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.raftlessons.cluster.config.Settings.Listener;
import io.raftlessons.cluster.http.LocalHttp;
import io.raftlessons.cluster.launcher.ThreeNodes;
import io.raftlessons.cluster.released.ReleasedData.Exchange;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Starts the data of a released program as a user does, with one process for each node. */
@Tag("slow")
@Tag("cluster")
class ReleasedClusterTest {
  @TempDir Path temporary;

  private static List<ReleasedData> oldestFirst() throws IOException {
    Map<Instant, ReleasedData> byTime = new TreeMap<>();
    for (ReleasedData data : ReleasedData.builtIn()) {
      byTime.put(data.written(), data);
    }
    return List.copyOf(byTime.values());
  }

  static List<ReleasedData> earlierReleases() throws IOException {
    return UpgradeOrigins.beforeTheLast(oldestFirst(), ReleasedData::name);
  }

  @Test
  void releasedDataIsUpgradedWhenTheClusterStarts() throws Exception {
    startAndRead(Iterables.getLast(oldestFirst()));
  }

  @Tag("release")
  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("earlierReleases")
  void dataOfAnEarlierReleaseIsUpgradedWhenTheClusterStarts(ReleasedData released)
      throws Exception {
    startAndRead(released);
  }

  private void startAndRead(ReleasedData released) throws Exception {
    Path data = Files.createDirectory(temporary.resolve("raft-data"));
    released.copyDirectory(data);
    List<Exchange> reads =
        released.answersAtTheEnd().stream()
            .filter(exchange -> exchange.method().equals("GET"))
            .toList();
    assertThat(reads).hasSizeGreaterThan(5);
    try (ThreeNodes cluster = new ThreeNodes(data)) {
      cluster.up("--detach");
      assertThat(repeat(cluster, reads)).isEqualTo(reads);
      assertThat(cluster.done("partitions")).contains("leader");
    }
  }

  /** Sends the requests to one node after the other, and returns them with the new answers. */
  private static List<Exchange> repeat(ThreeNodes cluster, List<Exchange> reads) throws Exception {
    HttpClient http = HttpClient.newHttpClient();
    List<Exchange> repeated = new ArrayList<>();
    for (Exchange read : reads) {
      int port = cluster.port(1 + repeated.size() % 3, Listener.INGRESS);
      HttpRequest request = LocalHttp.request(port, read.path()).build();
      HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
      repeated.add(
          new Exchange(
              "GET", read.path(), "", read.body(), response.statusCode() + " " + response.body()));
    }
    return repeated;
  }
}
