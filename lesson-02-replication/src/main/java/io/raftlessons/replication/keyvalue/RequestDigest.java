package io.raftlessons.replication.keyvalue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.replication.keyvalue.wire.DigestedRequest;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Computes a digest by which the machine sees whether two requests with the same idempotency key
 * ask for the same operation.
 *
 * <p>All servers of a group must get the same digest, even if they run different versions. A server
 * may also compare a request with a digest that an older version has stored. The serialized form of
 * a {@code Request} differs between versions: a server that knows a new field writes it before the
 * operation, and a server that does not know the field writes it after the operation. {@link
 * DigestedRequest} never changes, so its bytes are the same on all servers. Not thread-safe.
 */
public final class RequestDigest {
  private final MessageDigest sha256;

  public RequestDigest() {
    try {
      sha256 = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  /**
   * Returns the digest of a request. The fields that differ between attempts or sessions are left
   * out.
   *
   * @param request a serialized {@code Request}, written by a server of any version
   * @throws IllegalArgumentException if the bytes are not such a request
   */
  public ByteString of(ByteString request) {
    try {
      DigestedRequest operation =
          DigestedRequest.parseFrom(request).toBuilder()
              .clearSession()
              .clearSeq()
              .clearFirstUnacknowledged()
              .clearIdempotencyKey()
              .build();
      return ByteString.copyFrom(sha256.digest(operation.toByteArray()));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("not a serialized request", e);
    }
  }
}
