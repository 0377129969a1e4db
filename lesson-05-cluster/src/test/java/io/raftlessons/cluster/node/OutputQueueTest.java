package io.raftlessons.cluster.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.runtime.ChildJvm;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tests a process with the node's log configuration whose output is a pipe that fills up. */
@Tag("slow")
@Tag("release")
class OutputQueueTest {
  private static final int LINES = 20_000;
  private static final Pattern REPORT = Pattern.compile("WARN  OutputQueue dropped (\\d+) lines");

  /** Logs more than the pipe and the queue hold, and ends when its standard input ends. */
  static final class Talker {
    private Talker() {}

    public static void main(String[] args) throws IOException {
      var direct = System.err;
      OutputQueue.install();
      Logger log = LoggerFactory.getLogger(Talker.class);
      for (int i = 0; i < LINES; i++) {
        log.warn("line {} {}", i, "x".repeat(100));
      }
      direct.print('!');
      direct.flush();
      System.in.readAllBytes();
      log.error("the last line");
      System.out.flush();
      System.exit(3);
    }
  }

  private final Process talker =
      new ChildJvm("-XX:TieredStopAtLevel=1", "-Dlogback.configurationFile=logback.xml")
          .running(Talker.class)
          .start();

  OutputQueueTest() throws IOException {}

  @AfterEach
  void kill() {
    talker.destroyForcibly();
  }

  @Test
  void processLogsAndEndsAlthoughNobodyReadsItsOutput() throws Exception {
    talker.getOutputStream().close();
    assertThat(talker.waitFor(20, TimeUnit.SECONDS)).isTrue();
    assertThat(talker.exitValue()).isEqualTo(3);
  }

  @Test
  void lateReaderGetsTheNumberOfDroppedLinesAndTheLastLines() throws Exception {
    await()
        .atMost(20, TimeUnit.SECONDS)
        .until(
            () -> talker.getErrorStream().available() > 0 && talker.getErrorStream().read() == '!');
    talker.getOutputStream().close();
    List<String> lines = new String(talker.getInputStream().readAllBytes(), UTF_8).lines().toList();

    int next = 0;
    for (String line : lines.subList(0, lines.size() - 1)) {
      Matcher report = REPORT.matcher(line);
      if (report.find()) {
        next += Integer.parseInt(report.group(1));
      } else {
        assertThat(line).endsWith(" line " + next++ + " " + "x".repeat(100));
      }
    }
    assertThat(next).isEqualTo(LINES);
    assertThat(lines).hasSizeLessThan(LINES / 2).last().asString().endsWith("the last line");
  }
}
