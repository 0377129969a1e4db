package io.raftlessons.cluster.services.invoker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.cluster.services.ServiceCallException;
import io.raftlessons.cluster.services.protocol.ProtocolVersion;
import io.raftlessons.cluster.text.OddTexts;
import org.junit.jupiter.api.Test;

class OddServiceTextTest {
  @Test
  void anyUriIsReadOrRefusedQuickly() {
    OddTexts.check(
        1_000,
        ServiceCallException.class,
        ServiceUri::normalize,
        "http://a-b.example:9080/x/y/",
        "https://[::1]:1/%41");
  }

  @Test
  void anyManifestIsReadOrRefusedQuickly() {
    String manifest =
        """
        {"minProtocolVersion":5,"maxProtocolVersion":6,"services":[{"name":"A","ty":"SERVICE",
        "abortTimeout":%s,"retryPolicyMaxAttempts":%<s,"retryPolicyExponentiationFactor":%<s,
        "handlers":[{"name":"b","input":{"contentType":"*/*"}}]}]}""";
    OddTexts.check(
        100_000,
        ServiceCallException.class,
        text -> Manifest.read(text.getBytes(UTF_8), ProtocolVersion.V7),
        manifest.formatted("10"));
    OddTexts.check(
        900,
        ServiceCallException.class,
        number -> Manifest.read(manifest.formatted(number).getBytes(UTF_8), ProtocolVersion.V7),
        "1e99999999",
        "\"1e99999999\"",
        "12.5");
  }
}
