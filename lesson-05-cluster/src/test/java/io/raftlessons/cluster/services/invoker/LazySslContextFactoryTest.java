package io.raftlessons.cluster.services.invoker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LazySslContextFactoryTest {
  private final LazySslContextFactory factory = new LazySslContextFactory();

  @AfterEach
  void stop() throws Exception {
    factory.stop();
  }

  @Test
  void trustStoreIsReadAtTheFirstConnectionAndNotAtTheStart() throws Exception {
    factory.setTrustStorePath("pom.xml");
    factory.start();

    assertThatIllegalStateException()
        .isThrownBy(() -> factory.newSSLEngine("orders.example", 443))
        .withMessageStartingWith("cannot set up TLS");
  }

  @Test
  void connectionChecksTheHostName() throws Exception {
    factory.start();

    SSLEngine engine = factory.newSSLEngine("orders.example", 443);

    assertThat(engine.getSSLParameters().getEndpointIdentificationAlgorithm()).isEqualTo("HTTPS");
  }
}
