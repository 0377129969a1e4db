package io.raftlessons.cluster.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlessons.cluster.config.ConfigLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.crypto.Cipher;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Starts a JVM for each case, because native code cannot be unloaded. */
@Tag("slow")
@Tag("release")
@EnabledOnOs(value = OS.LINUX, architectures = "amd64")
class NativeCryptoTest {
  private static final String WITHOUT_PROVIDER = "cipher=SunJCE loaded=false";
  private static final Map<String, String> TLS =
      Map.of(
          "RAFT_NODE_NAME", "node-1",
          "RAFT_TLS__CA_FILE", "ca.pem",
          "RAFT_TLS__CERTIFICATE_FILE", "certificate.pem",
          "RAFT_TLS__KEY_FILE", "key.pem");

  @TempDir Path directory;

  /** Begins as a node does, and prints which code encrypts. */
  static final class Probe {
    public static void main(String[] args) throws Exception {
      NativeCrypto.preventImplicitLoading();
      NativeCrypto.installFor(ConfigLoader.load(Map.of(), System.getenv()));
      Security.getProviders(); // The JDK searches for all providers in its list.
      String cipher = Cipher.getInstance("AES/GCM/NoPadding").getProvider().getName();
      boolean loaded = Files.readString(Path.of("/proc/self/maps")).contains("libamazonCorretto");
      System.out.println("cipher=" + cipher + " loaded=" + loaded);
    }
  }

  @Test
  void nodeWithTlsUsesTheProviderAndLeavesNoFile() throws Exception {
    assumeGlibc();
    Path temporary = Files.createDirectory(directory.resolve("temporary"));

    assertThat(run(TLS, "-Djava.io.tmpdir=" + temporary))
        .containsOnlyOnce("TLS uses the Amazon Corretto Crypto Provider")
        .contains("cipher=AmazonCorrettoCryptoProvider loaded=true");
    assertThat(temporary).isEmptyDirectory();
  }

  @Test
  void providerIsUnpackedInItsOwnTemporaryDirectoryWhoseFilesStay() throws Exception {
    assumeGlibc();
    Path chosen = Files.createDirectory(directory.resolve("chosen"));
    Path other = Files.createFile(chosen.resolve("other"));

    assertThat(
            run(
                TLS,
                "-Djava.io.tmpdir=/dev/null",
                "-Dcom.amazon.corretto.crypto.provider.tmpdir=" + chosen))
        .contains("cipher=AmazonCorrettoCryptoProvider loaded=true");
    assertThat(chosen.toFile().listFiles()).containsExactly(other.toFile());
  }

  @Test
  void providerStaysOffAfterJdk25() {
    assertThat(NativeCrypto.install(26))
        .startsWith("the JDK's crypto providers")
        .endsWith("only up to JDK 25, and this is JDK 26");
    assertThat(Security.getProvider("AmazonCorrettoCryptoProvider")).isNull();
  }

  @ParameterizedTest
  @CsvSource({
    "-Draft.nativeCrypto=false,  raft.nativeCrypto is false",
    "-Dos.arch=aarch64,          needs Linux on x86-64 with glibc",
    "-Djava.io.tmpdir=/dev/null, does not load"
  })
  void nodeWithoutTheProviderLogsTheReason(String option, String reason) throws Exception {
    assumeGlibc();

    assertThat(run(TLS, option)).contains("TLS uses the JDK's", reason, WITHOUT_PROVIDER);
  }

  @ParameterizedTest
  @CsvSource({
    "1, SunJCE,                       false",
    "2, BC,                           false",
    "1, AmazonCorrettoCryptoProvider, true"
  })
  void nodeUsesTheProviderThatTheOperatorHasConfigured(int rank, String provider, boolean loaded)
      throws Exception {
    assumeGlibc();
    List<String> providers =
        new ArrayList<>(List.of("SUN", "SunRsaSign", "SunEC", "SunJSSE", "SunJCE"));
    providers.add(rank - 1, provider);
    List<String> lines = new ArrayList<>();
    for (int i = 0; i < providers.size(); i++) {
      lines.add("security.provider." + (i + 1) + "=" + providers.get(i));
    }
    Path file = Files.write(directory.resolve("java.security"), lines);

    assertThat(run(TLS, "-Djava.security.properties=" + file))
        .contains("configured in java.security", "cipher=" + provider + " loaded=" + loaded);
  }

  @Test
  void nodeWithoutTlsLoadsNoNativeCodeEvenIfTheRuntimeLacksProviders() throws Exception {
    assertThat(run(Map.of(), "--limit-modules=java.se,jdk.management,jdk.unsupported"))
        .contains(WITHOUT_PROVIDER)
        .doesNotContain("TLS uses");
  }

  @ParameterizedTest
  @CsvSource({
    "/usr/lib/x86_64-linux-gnu/libc.so.6,      true",
    "/usr/lib64/libc-2.28.so,                  true",
    "/lib/ld-musl-x86_64.so.1,                 false",
    "/lib/ld-musl-x86_64.so.1 /lib/libc.so.6,  false",
    "/usr/lib/libc.so /usr/lib/libcrypto.so.3, false"
  })
  void glibcIsRecognizedByTheMappedFiles(String mappedFiles, boolean expected) {
    assertThat(NativeCrypto.usesGlibc(mappedFiles)).isEqualTo(expected);
  }

  private static void assumeGlibc() {
    assumeTrue(Files.notExists(Path.of("/lib/ld-musl-x86_64.so.1")));
  }

  private String run(Map<String, String> settings, String... options) throws Exception {
    Path output = directory.resolve("output");
    ProcessBuilder command =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-Dlogback.configurationFile=logback.xml",
            "-cp",
            System.getProperty("java.class.path"));
    command.command().addAll(List.of(options));
    command.command().add(Probe.class.getName());
    command.environment().putAll(settings);
    Process process = command.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
      return Files.readString(output);
    } finally {
      process.destroyForcibly();
    }
  }
}
