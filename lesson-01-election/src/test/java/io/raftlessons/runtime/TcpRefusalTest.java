package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.wire.TcpAnswer;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("release")
class TcpRefusalTest extends HandshakeContract {
  @Override
  NetworkTransport create(GrpcOptions options) {
    return new TcpTransport(options.tcp());
  }

  @Override
  StreamEnd answer(NetworkTransport transport, StreamHeader hello) throws IOException {
    try (RawClient client = RawClient.greeting(transport, hello)) {
      TcpAnswer answer = client.answer();
      return new StreamEnd(answer.getCode(), answer.getReason());
    }
  }

  @Test
  void peerWithTheOtherTransportIsReportedInBothDirections() throws IOException {
    NetworkTransport tcp = start("a");
    try (GrpcTransport grpc = new GrpcTransport(options("b").build())) {
      grpc.start();
      tcp.addPeer("b", grpc.advertisedAddress());
      grpc.addPeer("a", tcp.advertisedAddress());

      await().atMost(SOON).until(() -> tcp.refusals().containsKey("b"));
      assertThat(tcp.refusals().get("b")).contains("All servers need the same transport");
      await()
          .atMost(SOON)
          .untilAsserted(
              () ->
                  assertThat(warnings())
                      .anyMatch(line -> line.matches("a closes the connection .* same transport")));
    }
  }
}
