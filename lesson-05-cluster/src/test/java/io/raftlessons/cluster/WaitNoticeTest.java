package io.raftlessons.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class WaitNoticeTest {
  private final WaitNotice notice = new WaitNotice();
  private final StringWriter err = new StringWriter();

  @Test
  void commandWithoutOutputSaysThatItWaits() {
    notice.printIfNoOutput(new PrintWriter(err));

    assertThat(err.toString()).startsWith("waiting: ");
  }

  @Test
  void outputIsPassedOnAndCancelsTheNotice() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    notice.watching(out).write(new byte[] {1, 2});
    notice.printIfNoOutput(new PrintWriter(err));

    assertThat(out.toByteArray()).containsExactly(1, 2);
    assertThat(err.toString()).isEmpty();
  }
}
