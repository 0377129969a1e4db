package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("cluster")
class FailedAdditionTest {
  @Test
  void nodeThatFailsToStartKeepsTheDirectoryThatItHadBefore(@TempDir Path data) throws IOException {
    Commands cluster = new Commands(data);
    assertThat(cluster.run("up", "--detach", "--nodes=1").err()).isEmpty();
    try {
      Path identity = Files.createDirectory(data.resolve("node-2")).resolve("identity");
      Files.writeString(identity, "damaged");
      assertThat(cluster.run("add", "2").err()).contains("node-2 failed to start");
      assertThat(identity).hasContent("damaged");
    } finally {
      cluster.run("down");
    }
  }
}
