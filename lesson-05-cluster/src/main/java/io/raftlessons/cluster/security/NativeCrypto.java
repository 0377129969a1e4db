package io.raftlessons.cluster.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import com.google.common.base.Throwables;
import io.raftlessons.cluster.config.ClusterConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.eclipse.jetty.util.IO;
import org.slf4j.LoggerFactory;

/**
 * Puts the Amazon Corretto Crypto Provider beneath the JDK's TLS, because its native code signs and
 * encrypts faster. A provider serves the whole JVM, so only the main programs call this class.
 */
public final class NativeCrypto {
  /** The system property whose value {@code false} turns the provider off. */
  private static final String PROPERTY = "raft.nativeCrypto";

  /** The provider's property that makes it ignore the native code in its jar. */
  private static final String IGNORE_JAR = "com.amazon.corretto.crypto.provider.useExternalLib";

  /** The provider's property for the directory into which it unpacks its native code. */
  private static final String DIRECTORY = "com.amazon.corretto.crypto.provider.tmpdir";

  /** The first providers in the JDK's own {@code java.security}, which do all the work of TLS. */
  private static final List<String> JDK_PROVIDERS =
      List.of("SUN", "SunRsaSign", "SunEC", "SunJSSE", "SunJCE");

  /**
   * The newest JDK on which the provider is tested. The TLS of a later JDK may ask for secrets in a
   * form that the provider refuses, and handshakes would then fail.
   */
  private static final int NEWEST_JDK = 25;

  private static final String FALLBACK = "the JDK's crypto providers, because ";

  private NativeCrypto() {}

  /**
   * Keeps the JDK from loading the native code without the checks of {@link #installFor}. A Java
   * runtime that lacks one of its own providers, as {@code jlink} builds it, searches for that
   * provider by creating each one on the class path. Does nothing if the operator has listed the
   * Corretto provider in {@code java.security}.
   */
  public static void preventImplicitLoading() {
    if (configuredProviders().noneMatch(name -> name.contains("AmazonCorrettoCryptoProvider"))) {
      System.setProperty(IGNORE_JAR, "true");
    }
  }

  /** Returns the names of the providers in {@code java.security}, without creating a provider. */
  private static Stream<String> configuredProviders() {
    return Stream.iterate(1, rank -> rank + 1)
        .map(rank -> Security.getProperty("security.provider." + rank))
        .takeWhile(Objects::nonNull);
  }

  /**
   * Installs the provider if the node uses TLS and the system supports the provider, and logs the
   * choice. Call this method before the keys are read, or each handshake has to convert them.
   */
  public static void installFor(ClusterConfig config) {
    if (config.tls().isPresent()) {
      String provider = install(Runtime.version().feature());
      // The logger is no constant, because the logging library would delay every command.
      LoggerFactory.getLogger(NativeCrypto.class).info("TLS uses {}", provider);
    }
  }

  /**
   * Installs the provider if possible, and returns a description of the provider in use.
   *
   * @param jdk the feature version of the running JDK
   */
  static String install(int jdk) {
    List<String> preferred = configuredProviders().limit(JDK_PROVIDERS.size()).toList();
    if (!preferred.equals(JDK_PROVIDERS)) {
      // The Corretto provider would outrank the operator's choice, such as a provider for FIPS.
      return "the crypto providers that are configured in java.security, beginning with "
          + preferred;
    }
    if ("false".equalsIgnoreCase(System.getProperty(PROPERTY))) {
      return FALLBACK + PROPERTY + " is false";
    }
    if (jdk > NEWEST_JDK) {
      return FALLBACK
          + "the Amazon Corretto Crypto Provider is tested only up to JDK "
          + NEWEST_JDK
          + ", and this is JDK "
          + jdk;
    }
    try {
      if (!isSupported()) {
        return FALLBACK + "the Amazon Corretto Crypto Provider needs Linux on x86-64 with glibc";
      }
      load();
      AmazonCorrettoCryptoProvider.install();
      return "the Amazon Corretto Crypto Provider "
          + AmazonCorrettoCryptoProvider.INSTANCE.getVersionStr();
    } catch (IOException | RuntimeException | LinkageError e) {
      return FALLBACK
          + "the Amazon Corretto Crypto Provider does not load: "
          + Throwables.getRootCause(e);
    }
  }

  private static boolean isSupported() throws IOException {
    return "Linux".equals(System.getProperty("os.name"))
        && "amd64".equals(System.getProperty("os.arch"))
        && usesGlibc(Files.readString(Path.of("/proc/self/maps"), ISO_8859_1));
  }

  /**
   * Returns whether a process with these mapped files runs on glibc. With musl, as on Alpine,
   * native code for glibc can crash the JVM instead of failing to load.
   */
  static boolean usesGlibc(String mappedFiles) {
    boolean hasGlibc = mappedFiles.contains("/libc.so.6") || mappedFiles.contains("/libc-2.");
    return hasGlibc && !mappedFiles.contains("/ld-musl-");
  }

  /** Loads the native code and runs its self-tests. */
  private static void load() throws IOException {
    String chosen = System.getProperty(DIRECTORY, "");
    Path parent = Path.of(chosen.isEmpty() ? System.getProperty("java.io.tmpdir") : chosen);
    Path directory = Files.createTempDirectory(parent, "raft-crypto");
    System.setProperty(DIRECTORY, directory.toString());
    System.clearProperty(IGNORE_JAR);
    try {
      AmazonCorrettoCryptoProvider.INSTANCE.assertHealthy();
    } finally {
      // The provider keeps a file that it cannot load, so each killed node would leave 10 MB.
      IO.delete(directory);
      System.setProperty(DIRECTORY, parent.toString());
    }
  }
}
