package io.raftlessons.cluster.idempotency;

import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;

import com.google.protobuf.ByteString;
import io.raftlessons.replication.keyvalue.RequestDigest;
import io.raftlessons.replication.keyvalue.wire.Request;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Finds the digests that versions 0.5 and 0.6 may have stored for an operation. Their digests
 * include the retention that the client wanted, and a key does not store that retention. So the
 * only way to recognize a repeated call with another retention is to try the likely values.
 */
final class OldDigests {
  /** The retentions that are tried, in milliseconds. Replies depend on them: never change them. */
  private static final long[] RETENTIONS =
      Stream.of(DAYS, HOURS, MINUTES, SECONDS)
          .flatMapToLong(unit -> LongStream.rangeClosed(1, 400).map(unit::toMillis))
          .toArray();

  private OldDigests() {}

  /**
   * Returns the {@linkplain RequestDigest digests} of a request with its own retention and with the
   * likely ones. The operation is hashed only once, because it may be long.
   */
  static Stream<ByteString> of(Request request) {
    MessageDigest operation = sha256();
    operation.update(
        request.toBuilder()
            .clearSession()
            .clearSeq()
            .clearFirstUnacknowledged()
            .clearIdempotencyKey()
            .clearRetention()
            .build()
            .toByteString()
            .asReadOnlyByteBuffer());
    return LongStream.concat(LongStream.of(request.getRetention()), LongStream.of(RETENTIONS))
        .mapToObj(millis -> Request.newBuilder().setRetention(millis).build().toByteArray())
        .map(retention -> ByteString.copyFrom(copy(operation).digest(retention)));
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  private static MessageDigest copy(MessageDigest digest) {
    try {
      return (MessageDigest) digest.clone();
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException("the JDK's SHA-256 can be cloned", e);
    }
  }
}
