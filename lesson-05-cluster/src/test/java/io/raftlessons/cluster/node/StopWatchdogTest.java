package io.raftlessons.cluster.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.runtime.ChildJvm;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("release")
class StopWatchdogTest {
  /** A process with the node's output, in which one resource never closes. */
  static final class Hanging {
    private Hanging() {}

    public static void main(String[] args) {
      OutputQueue.install();
      Resources open = new Resources();
      open.add("Disk", new CountDownLatch(1)::await);
      StopWatchdog watchdog =
          new StopWatchdog(Duration.ofMillis(500), step -> {}, () -> Runtime.getRuntime().halt(3));
      watchdog.watch(() -> open.close(name -> watchdog.begin("closing " + name)));
    }
  }

  @Test
  void lastLineOfAStopThatRunsOutOfTimeNamesItsStep() throws Exception {
    Process process =
        new ChildJvm("-XX:TieredStopAtLevel=1", "-Dlogback.configurationFile=logback.xml")
            .running(Hanging.class)
            .start();
    try {
      String output = new String(process.getInputStream().readAllBytes(), UTF_8);
      assertThat(process.waitFor()).isEqualTo(3);
      assertThat(output).contains("CountDownLatch.await");
      assertThat(output.lines()).last().asString().contains("it is still closing Disk");
    } finally {
      process.destroyForcibly();
    }
  }
}
