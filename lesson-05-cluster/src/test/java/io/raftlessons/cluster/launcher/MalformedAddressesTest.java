package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.launcher.Commands.Result;
import io.raftlessons.runtime.FreePorts;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that each command refuses a malformed address before it connects or starts anything. */
@Timeout(60)
class MalformedAddressesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          up        | advertised-address                | raft_1                  | underscore
          node      | advertised-address                | raft_1                  | underscore
          node      | advertised-address                | raft 1                  | the blank
          node      | advertised-address                | raft-1/                 | character '/'
          node      | advertised-address                | raft-1:5122             | without a port
          node      | bind-address                      | 127.0.0.1:5122          | without a port
          node      | metadata-client.addresses         | raft_1:5122             | underscore
          node      | metadata-client.addresses         | ["http://raft_1:5122/"] | underscore
          node      | metadata-client.addresses         | [::1]:65536             | 1 to 65535
          node      | metadata-client.addresses         | ::1:5122                | in brackets
          status    | admin                             | http://raft_1:9070      | underscore
          doctor    | admin                             | http://127.0.0.1:90700  | 1 to 65535
          members   | admin                             | http://::1:9070         | in brackets
          up        | worker.snapshots.aws-endpoint-url | http://s3_1:9000        | underscore
          node      | worker.snapshots.aws-endpoint-url | http://s3_1:9000        | underscore
          snapshots | worker.snapshots.aws-endpoint-url | http://-s3:9000         | with '-'
          """)
  void commandNamesTheSettingAndTheFault(
      String command, String setting, String value, String fault, @TempDir Path data) {
    Commands commands = new Commands(data);
    commands.useS3();
    if (command.equals("node")) {
      commands.environment.put("RAFT_NODE_NAME", "node-1");
    }

    Result result = commands.run(command, "--" + setting + "=" + value);

    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err()).startsWith("error: ").contains(setting, fault).hasLineCount(1);
  }

  @Test
  void addNamesTheFaultOfItsAddress(@TempDir Path data) {
    Result result = new Commands(data).run("add", "4", "--address=raft_4:5122");

    assertThat(result.err()).contains("--address", "underscore").hasLineCount(1);
  }

  @ParameterizedTest
  @CsvSource({"RAFT_ADVERTISED_ADDRESS, raft_1", "RAFT_BIND_ADDRESS, 127.0.0.1:5122"})
  void commandRunsInSpiteOfAnAddressThatItDoesNotUse(
      String variable, String value, @TempDir Path data) {
    Commands commands = new Commands(data);
    commands.environment.put(variable, value);

    assertThat(commands.run("status").err()).contains("no cluster is running");
  }

  @Test
  void adminUrlWithAWrongPortDoesNotKeepTheOthersFromBeingAsked(@TempDir Path data) {
    String other = "http://127.0.0.1:" + FreePorts.next();

    Result result = new Commands(data).run("status", "--admin", other + ",http://127.0.0.1:90700");

    assertThat(result.err()).contains(other + " (no connection)", "90700");
  }

  @ParameterizedTest
  @ValueSource(strings = {"[raft-1:5122", "raft-1:5122]", "[[::1]:5122]", "[::1]:1,[::2]:2"})
  void everyAcceptedSpellingOfAListOfPeersIsUsable(String peers) {
    ClusterConfig config =
        ConfigLoader.load(Map.of(), Map.of(Settings.METADATA_ADDRESSES.variable(), peers));

    assertThatNoException().isThrownBy(() -> config.requireUsable(Settings.METADATA_ADDRESSES));
  }

  /** Like a name with an underscore, 127.1 is no host of a URL. It needs no name server. */
  @Test
  void launcherReachesABindAddressThatNoUrlCanContain() {
    assertThat(Launcher.hostOfUrl("127.1")).isEqualTo("127.0.0.1");
    assertThat(Launcher.hostOfUrl("raft-1")).isEqualTo("raft-1");
  }
}
