package io.raftlessons.cluster.security;

import io.raftlessons.cluster.http.HttpSecurity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import javax.net.SocketFactory;

/** The settings of an HTTP server, and the sockets of a client that trusts this server. */
public record TestTls(HttpSecurity server, SocketFactory client) {
  /** Returns settings with a new certificate in the directory, or settings without TLS. */
  public static TestTls of(boolean encrypted, Path directory) throws IOException {
    if (!encrypted) {
      return new TestTls(HttpSecurity.NONE, SocketFactory.getDefault());
    }
    TestAuthority authority = new TestAuthority(directory, "test");
    return new TestTls(
        new HttpSecurity(Optional.of(authority.node("node-1")), Optional.empty()),
        ClusterTls.httpClient("test", authority.file()).getSocketFactory());
  }
}
