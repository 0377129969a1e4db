package io.raftlessons.cluster.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests settings in the forms in which people type and save them. */
class TypedSettingsTest {
  private static final Map<String, String> HOME = Map.of("HOME", "/home/ada");

  @TempDir Path directory;

  private ClusterConfig file(String content) throws IOException {
    return file(content, "UTF-8");
  }

  private ClusterConfig file(String content, String encoding) throws IOException {
    Path file = directory.resolve("cluster.properties");
    Files.writeString(file, content, Charset.forName(encoding));
    return ConfigLoader.load(Map.of("config", file.toString()), HOME);
  }

  private static Setting<?> setting(String name) {
    return Settings.ALL.stream().filter(each -> each.name().equals(name)).findAny().orElseThrow();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          heap | Auto | auto
          heap | 1G | 1g
          heap | 512MiB | 512m
          heap | 512 MB | 512m
          heap | 2Gi | 2g
          heap | 1.5g | 1536m
          idempotency-retention | 1h | 1h
          idempotency-retention | 1H | 3600000ms
          idempotency-retention | 2 days | 172800000ms
          request-timeout | 1m30s | 90000ms
          request-timeout | PT5S | 5000ms
          log-fsync | False | false
          auto-provision | TRUE | true
          allowed-origins | https://a.example, https://b.example | https://a.example,https://b.example
          admin | http://a:1 , http://b:2 | http://a:1,http://b:2
          jvm-options | -Da=b   -Dc=d,e | -Da=b -Dc=d,e
          data | ~/raft | /home/ada/raft
          data | ~ | /home/ada
          tls.ca-file | ~/ca.pem | /home/ada/ca.pem
          """)
  void usualSpellingsReachTheNodesInPlainFormFromFileVariableAndFlag(
      String name, String typed, String plain) throws IOException {
    String variable = setting(name).variable();
    for (ClusterConfig config :
        List.of(
            file(name + " = " + typed),
            file(name + " = " + typed + "\t# a comment\r\n"),
            file(name + " = \"" + typed + "\" # the \"best\""),
            ConfigLoader.load(Map.of(), Map.of("HOME", "/home/ada", variable, typed)),
            ConfigLoader.load(Map.of(name, typed), HOME))) {
      assertThat(config.environmentOf(1)).containsEntry(variable, plain);
      assertThat(config.warnings()).isEmpty();
    }
  }

  @Test
  void heapHasTheFormThatTheJvmAccepts() throws IOException {
    assertThat(file("heap = 512MiB").heap()).isEqualTo("512m");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "idempotency-retention = 1M",
        "heap = 65G",
        "heap = 1,5G",
        "log-fsync = maybe",
        "data = # none yet",
        "data = ~ada/raft",
        "admin = http://[a"
      })
  void ambiguousOrWrongValueIsRefusedWithItsKey(String line) {
    assertThatThrownBy(() -> file(line))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(line.substring(0, line.indexOf(' ')) + " is '");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          admin-token | #0123456789abcdef# | #0123456789abcdef#
          admin-token | 0123456789#abcdef # rotated in May | 0123456789#abcdef
          admin-token | "0123456789abcdef" # with its quotes | "0123456789abcdef"
          jvm-options | -Durl=http://a/#b | -Durl=http://a/#b
          data | /raft#1 | /raft#1
          data | "/raft #1" | /raft #1
          data | "/raft #1" # the first | /raft #1
          data | /a/~/b | /a/~/b
          """)
  void numberSignAndTildeInsideAValueAreKept(String name, String typed, String value)
      throws IOException {
    assertThat(file(name + " = " + typed).environment())
        .containsEntry(setting(name).variable(), value);
  }

  @Test
  void directoryWithTheCommentInItsNameStaysInUse() throws IOException {
    Path literal = Files.createDirectory(directory.resolve("raft # on the SSD"));
    Files.createDirectory(directory.resolve("raft"));
    ClusterConfig config = file("data = " + literal);
    assertThat(config.dataDirectory()).isEqualTo(literal);
    assertThat(config.warnings()).singleElement().asString().contains(literal + "' exists");
    assertThat(ConfigLoader.load(Map.of(), config.environment()).dataDirectory())
        .isEqualTo(literal);
  }

  @Test
  void directoryWithATildeInItsNameStaysInUse() throws IOException {
    Files.createDirectories(directory.resolve("~/raft"));
    TypedPaths paths = new TypedPaths(directory, "/home/ada");
    assertThat(paths.expand("~/raft")).isEqualTo("~/raft");
    assertThat(paths.expand("~/other")).isEqualTo("/home/ada/other");
    Files.createFile(directory.resolve("~/node-2.pem"));
    assertThat(paths.expand("~/{node}.pem")).isEqualTo("~/{node}.pem");
  }

  @Test
  void messagesAboutJvmOptionsHideTheirPasswords() throws IOException {
    String line = "jvm-options = -Dhttp.proxyPassword=hidden -Da=b";
    String shown = "-Dhttp.proxyPassword=(not shown) -Da=b";
    assertThat(file(line + "\n" + line).warnings()).singleElement().asString().contains(shown);
    assertThatThrownBy(() -> file(line + " noDash")).hasMessageContaining(shown);
  }

  @Test
  void repeatedKeyIsReportedWithTheValueThatCounts() throws IOException {
    ClusterConfig config =
        file(
            "heap = 1g\nheap = 2g\nadmin-token = 0123456789abcdef\nadmin-token = fedcba9876543210");
    assertThat(config.heap()).isEqualTo("2g");
    assertThat(config.warnings()).hasSize(2);
    assertThat(String.join("\n", config.warnings()))
        .contains("heap is set 2 times, and the last value counts: '2g'", "admin-token is set 2")
        .doesNotContain("0123", "3210");
  }

  @ParameterizedTest
  @ValueSource(strings = {"RAFT_HEAP=1g", "export RAFT_HEAP=1g", "--heap=1g", "HEAP = 1g"})
  void variableOrFlagInTheFileIsRefusedWithItsKey(String line) {
    assertThatThrownBy(() -> file(line)).hasMessageEndingWith("in this file, the key is 'heap'");
  }

  @ParameterizedTest
  @CsvSource({"UTF-8, true", "UTF-16LE, true", "UTF-16BE, true", "windows-1252, false"})
  void fileIsReadAsWindowsSavesIt(String encoding, boolean marked) throws IOException {
    String text = "# f\u00fcr alle\r\nheap = 1G # gr\u00f6\u00dfer\r\n";
    assertThat(file((marked ? "\ufeff" : "") + text, encoding).heap()).isEqualTo("1g");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void tokenFileIsReadAsWindowsSavesIt(String encoding) throws IOException {
    Path token = Files.createTempFile(directory, "token", "");
    Files.writeString(token, "\ufeff0123456789abcdef\r\n", Charset.forName(encoding));
    assertThat(file("admin-token-file = " + token).get(Settings.ADMIN_TOKEN))
        .contains("0123456789abcdef");
  }
}
