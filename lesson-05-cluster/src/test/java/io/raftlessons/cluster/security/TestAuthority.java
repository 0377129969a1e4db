package io.raftlessons.cluster.security;

import io.raftlessons.cluster.config.SecurityFiles;
import io.raftlessons.cluster.config.TlsFiles;
import io.raftlessons.cluster.security.CertificateAuthority.Identity;
import io.raftlessons.runtime.PeerTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Signs certificates for the nodes of a test cluster, and writes them to files. */
public final class TestAuthority {
  private static final Duration DAY = Duration.ofDays(1);

  private final Path directory;
  private final String cluster;
  private final Instant now = Instant.now();
  private final CertificateAuthority authority;

  public TestAuthority(Path parent, String cluster) throws IOException {
    directory = Files.createTempDirectory(parent, "authority");
    this.cluster = cluster;
    authority = CertificateAuthority.create(cluster, now.minus(DAY), now.plus(DAY));
    SecurityFiles.create(file(), "rw-r--r--", PemFiles.text(authority.own().certificate()));
  }

  /** Returns the file with the authority's certificate. */
  public Path file() {
    return directory.resolve("ca.pem");
  }

  /** Issues a certificate that has been valid for a day. */
  public Identity issue(String name, Instant until) {
    return issue(List.of(name), until);
  }

  public Identity issue(List<String> names, Instant until) {
    return authority.issue("test", names, now.minus(DAY), until);
  }

  /** Returns the settings of a node with a new certificate, which contains no host name. */
  public ClusterTls node(String node) throws IOException {
    return read(node, issue(node + "." + cluster, now.plus(DAY)));
  }

  public ClusterTls read(String node, Identity identity) throws IOException {
    Path files = Files.createTempDirectory(directory, node);
    Path certificate = files.resolve("certificate.pem");
    Path key = files.resolve("key.pem");
    SecurityFiles.create(certificate, "rw-r--r--", PemFiles.text(identity.certificate()));
    SecurityFiles.create(key, "rw-------", PemFiles.text(identity.key()));
    return ClusterTls.read(cluster, node, new TlsFiles(file(), certificate, key));
  }

  /** Returns the settings of a node that does not check its own certificate. */
  PeerTls unchecked(Identity identity) throws IOException {
    return new PeerTls(
        ClusterTls.keyManager(new X509Certificate[] {identity.certificate()}, identity.key()),
        new ClusterTrust(ClusterTls.signedBy(file()), cluster),
        cluster);
  }
}
