package io.raftlessons.cluster.page;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpTimeoutException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class WatchedMemberTest {
  @Test
  void missingAnswerIsExplainedWithoutNamesOfClasses() {
    assertThat(reason(new ConnectException())).isEqualTo("no connection");
    Exception late = new HttpTimeoutException("request timed out");
    assertThat(reason(late)).isEqualTo("no answer within 1 s");
    assertThat(reason(new IOException("HTTP/1.1 header parser received no bytes")))
        .isEqualTo("no connection");
  }

  private static String reason(Exception cause) {
    return WatchedMember.explain(new CompletionException(cause)).reason();
  }
}
