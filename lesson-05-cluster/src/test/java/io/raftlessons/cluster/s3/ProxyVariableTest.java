package io.raftlessons.cluster.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.runtime.ChildJvm;
import java.net.URI;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;

/** Tests what a process prints about the proxy in {@code HTTP_PROXY}. No test sends a request. */
@Tag("slow")
@Tag("cluster")
class ProxyVariableTest {
  /** The SDK takes the digits before a "#" for a port, and the user's name for a host. */
  @ParameterizedTest
  @ValueSource(strings = {"first#second", "54321#second", "first@second"})
  void passwordThatBreaksTheUrlIsReportedButNotPrinted(String password) throws Exception {
    assertThat(outputWith(password))
        .doesNotContain("first", "54321", "second")
        .contains("HTTP_PROXY is ignored", "without a proxy");
  }

  @Test
  void wellFormedVariableIsUsedWithoutAWarning() throws Exception {
    assertThat(outputWith("first!second"))
        .doesNotContain("first", "second", "ignored")
        .contains("through the proxy proxy.invalid:3128");
  }

  private static String outputWith(String password) throws Exception {
    ProcessBuilder builder =
        new ChildJvm("-XX:TieredStopAtLevel=1", "-Dlogback.configurationFile=logback.xml")
            .running(PrintRoute.class)
            .redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.matches("(?i).*_proxy|aws_.*"));
    builder.environment().put("HTTP_PROXY", "http://user:" + password + "@proxy.invalid:3128");
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  /** Creates a client, and prints the route that its failures would name. */
  static final class PrintRoute {
    public static void main(String[] arguments) {
      URI endpoint = URI.create("http://store.invalid");
      var keys = Optional.of(AwsBasicCredentials.create("id", "key"));
      S3Config config =
          new S3Config(endpoint, "us-east-1", "bucket", keys, true, S3Config.STALL_TIMEOUT);
      config.connect(true).close();
      System.out.println(config.route());
    }
  }
}
