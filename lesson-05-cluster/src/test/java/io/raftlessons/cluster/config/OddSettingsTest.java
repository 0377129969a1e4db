package io.raftlessons.cluster.config;

import io.raftlessons.cluster.text.OddTexts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
@Tag("release")
class OddSettingsTest {
  @TempDir Path directory;

  /** Reads the values that are parsed only when they are used. */
  private static void use(ClusterConfig config) {
    config.dataDirectory();
    config.adminUrls();
    config.metadataAddresses();
    config.s3Endpoint();
    config.snapshotDestination();
    config.get(Settings.ALLOWED_ORIGINS);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          data | ~/a/b
          heap | 1.5 GiB
          request-timeout | 1m 30s
          log-fsync | False
          max-clock-drift | 0.01
          allowed-origins | https://a.example,http://b:1
          admin | http://a:9070/,https://[::1]:9070
          metadata-client.addresses | ["http://a:5122", "b:5122"]
          jvm-options | -Da=b -Xss1m
          worker.snapshots.destination | s3://raft/a/b
          worker.snapshots.aws-endpoint-url | http://[::1]:9000/
          """)
  void anyValueIsReadOrRefusedQuickly(String name, String sample) {
    OddTexts.check(
        100_000,
        ConfigException.class,
        text -> use(ConfigLoader.load(Map.of(name, text), Map.of())),
        sample);
  }

  @Test
  void anyFileIsReadOrRefusedQuickly() {
    Path file = directory.resolve("odd.properties");
    OddTexts.check(
        200_000,
        ConfigException.class,
        text -> {
          Files.writeString(file, text);
          use(ConfigLoader.load(Map.of("config", file.toString()), Map.of()));
        },
        "data = \"/a b\" # c\nheap: 1g\n",
        "data = /a/b # c",
        "cluster-name = \\u0041\\\n  b");
  }
}
