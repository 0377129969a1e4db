package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import java.io.EOFException;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ReasonsTest {
  @Test
  void exceptionWithMessageIsDescribedByItsMessage() {
    assertThat(Reasons.of(new IOException("value: null", new IOException("deeper"))))
        .isEqualTo("value: null");
  }

  @Test
  void exceptionWithoutMessageIsDescribedByItsClassAndItsCause() {
    assertThat(Reasons.of(new EOFException())).isEqualTo("java.io.EOFException");
    assertThat(Reasons.of(new IOException(null, new EOFException("at byte 7"))))
        .isEqualTo("java.io.IOException: java.io.EOFException: at byte 7");
  }

  @Test
  void missingMessageThatALibraryHasAppendedIsReplacedByTheCause() {
    assertThat(Reasons.of(new IOException("no request: null (4 attempts)", new EOFException())))
        .isEqualTo("no request: java.io.EOFException (4 attempts)");
  }

  @Test
  void statusWithoutDescriptionSaysThatItHasNoReason() {
    assertThat(GrpcReasons.of(Status.UNAVAILABLE)).isEqualTo("no reason given");
    assertThat(GrpcReasons.of(Status.UNAVAILABLE.withDescription("closed"))).isEqualTo("closed");
  }
}
