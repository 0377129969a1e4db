package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("cluster")
@Tag("release")
class LateStartTest {
  @Test
  void clusterThatIsNotReadyInTimeNamesTheStepOfEachNode(@TempDir Path data) throws IOException {
    Commands commands = new Commands(data);
    commands.environment.put("RAFT_WORKER__SNAPSHOTS__DESTINATION", "none");
    commands.environment.put("RAFT_ELECTION_TIMEOUT", "1m"); // No node gets ready.
    Commands.Result result =
        commands.run("up", "--detach", "--ready-timeout=1s", "--stop-timeout=1m");
    assertThat(result.code()).isEqualTo(1);
    assertThat(result.err())
        .contains(
            "the cluster was not ready within 1 s: ", "no node that answers leads the Raft group")
        .contains("The nodes report: node-1 is ", "; node-3 is ");
    assertThat(new ClusterDirectory(data).log(1))
        .content()
        .contains("this node is not ready in time: it is ", "thread \"main\"", "NodeMain.main");
  }
}
