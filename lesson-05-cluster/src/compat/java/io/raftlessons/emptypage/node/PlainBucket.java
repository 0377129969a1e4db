package io.raftlessons.emptypage.node;

import java.net.URI;

/**
 * A bucket in an S3 server.
 *
 * @deprecated use {@link io.raftlessons.kvstore.PlainBucket}
 */
@Deprecated
public final class PlainBucket extends io.raftlessons.kvstore.PlainBucket {
  public PlainBucket(URI endpoint, String user, String password) {
    super(endpoint, user, password);
  }
}
