package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.launcher.Commands.Result;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  /** Like a name with an underscore, 127.1 is no host of a URL. It needs no name server. */
  @Test
  void launcherReachesABindAddressThatNoUrlCanContain() {
    assertThat(Launcher.hostOfUrl("127.1")).isEqualTo("127.0.0.1");
    assertThat(Launcher.hostOfUrl("raft-1")).isEqualTo("raft-1");
  }
}
