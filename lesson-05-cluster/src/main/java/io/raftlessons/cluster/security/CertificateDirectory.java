package io.raftlessons.cluster.security;

import io.raftlessons.cluster.config.ConfigException;
import io.raftlessons.cluster.config.SecurityFiles;
import io.raftlessons.cluster.security.CertificateAuthority.Identity;
import io.raftlessons.runtime.DesktopFiles;
import io.raftlessons.runtime.FileLookup;
import io.raftlessons.runtime.PortableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.jetty.util.IO;

/**
 * A directory with the certificates and tokens of a test cluster. The authority and the tokens are
 * in the directory itself. Each node has a subdirectory that contains all files that it needs, and
 * no others, so that it can be copied to another machine.
 */
public final class CertificateDirectory {
  public static final String AUTHORITY = "ca.pem";
  public static final String CERTIFICATE = "certificate.pem";
  public static final String KEY = "key.pem";
  public static final String ADMIN_TOKEN = "admin-token";
  public static final String INGRESS_TOKEN = "ingress-token";

  /** The key of the authority. Nodes do not need it. */
  public static final String AUTHORITY_KEY = "ca-key.pem";

  /** Begins the name of a node's directory while it is incomplete. */
  private static final String NEW = "new-";

  private static final String PUBLIC = "rw-r--r--";
  private static final String SECRET = "rw-------";
  private static final int TOKEN_BYTES = 32;
  private static final Duration AUTHORITY_LIFETIME = Duration.ofDays(3650);

  /** How far the clocks of other machines may be behind when they receive a new certificate. */
  private static final Duration CLOCK_DIFFERENCE = Duration.ofHours(1);

  private final Path root;
  private final CertificateAuthority authority;

  private CertificateDirectory(Path root, CertificateAuthority authority) {
    this.root = root;
    this.authority = authority;
  }

  /**
   * Opens the directory of a cluster, or creates it with a new authority and new tokens.
   *
   * @throws ConfigException if the directory belongs to another cluster, or contains other files
   */
  public static CertificateDirectory open(Path root, String cluster, Instant now)
      throws IOException {
    Path certificate = root.resolve(AUTHORITY);
    Path key = root.resolve(AUTHORITY_KEY);
    if (FileLookup.exists(certificate)) {
      X509Certificate own = PemFiles.certificates(certificate)[0];
      if (!own.getSubjectX500Principal().equals(CertificateAuthority.subject(cluster))) {
        throw new ConfigException(
            "%s belongs to %s, not to cluster %s; set the name of the cluster, or use another directory"
                .formatted(certificate, own.getSubjectX500Principal().getName(), cluster));
      }
      return new CertificateDirectory(
          root, new CertificateAuthority(new Identity(PemFiles.key(key, own), own)));
    }
    Files.createDirectories(root);
    try (Stream<Path> files = Files.list(root)) {
      if (!files.allMatch(DesktopFiles::matches)) {
        throw new ConfigException(
            root + " contains other files and no " + AUTHORITY + "; use a new directory");
      }
    }
    CertificateAuthority created =
        CertificateAuthority.create(
            cluster, now.minus(CLOCK_DIFFERENCE), now.plus(AUTHORITY_LIFETIME));
    SecurityFiles.create(root.resolve(ADMIN_TOKEN), SECRET, newToken());
    SecurityFiles.create(root.resolve(INGRESS_TOKEN), SECRET, newToken());
    SecurityFiles.create(key, SECRET, PemFiles.text(created.own().key()));
    SecurityFiles.create(certificate, PUBLIC, PemFiles.text(created.own().certificate()));
    return new CertificateDirectory(root, created);
  }

  private static String newToken() {
    byte[] token = new byte[TOKEN_BYTES];
    new SecureRandom().nextBytes(token);
    return HexFormat.of().formatHex(token) + "\n";
  }

  /**
   * Returns when the authority's certificate expires. No node's certificate is valid for longer.
   */
  public Instant validUntil() {
    return authority.own().certificate().getNotAfter().toInstant();
  }

  /**
   * Creates the directory of a node, with a new key and certificate. If this fails, there is no
   * such directory.
   *
   * @param hosts all names of the certificate
   * @throws IOException if the directory exists or cannot be written
   */
  public void add(String name, List<String> hosts, Instant now, Instant until) throws IOException {
    Identity identity = authority.issue(name, hosts, now.minus(CLOCK_DIFFERENCE), until);
    Path files = root.resolve(NEW + name);
    IO.delete(files); // An interrupted call has left it.
    Files.createDirectory(files);
    SecurityFiles.create(files.resolve(KEY), SECRET, PemFiles.text(identity.key()));
    SecurityFiles.create(files.resolve(CERTIFICATE), PUBLIC, PemFiles.text(identity.certificate()));
    // The authority's file may also contain its key, which no node may receive.
    String trusted =
        Stream.of(PemFiles.certificates(root.resolve(AUTHORITY)))
            .map(PemFiles::text)
            .collect(Collectors.joining());
    SecurityFiles.create(files.resolve(AUTHORITY), PUBLIC, trusted);
    for (String token : List.of(ADMIN_TOKEN, INGRESS_TOKEN)) {
      Files.copy(root.resolve(token), files.resolve(token), StandardCopyOption.COPY_ATTRIBUTES);
    }
    PortableFiles.rename(files, root.resolve(name));
  }
}
