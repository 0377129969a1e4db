package io.raftlessons.cluster.ingress;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.security.ClientAccount;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests that the ingress serves only the allowed accounts. */
class IngressAccountTest {
  private final ClientAccount client = new ClientAccount();

  @AutoClose
  private final IngressFixture node = new IngressFixture(ManyClientsTest.DEPLOYMENT, client.http());

  @Test
  void anotherAccountIsRefusedAtEveryPath() {
    assertThat(node.get("/restate/health").statusCode()).isEqualTo(403); // It lists the services.
    HttpResponse<String> refusal = node.get("/KeyValue/card/get");
    assertThat(refusal.statusCode()).isEqualTo(403);
    assertThat(refusal.body()).contains(ClientAccount.REFUSAL);
    assertThat(node.get("/metrics").statusCode()).isEqualTo(403); // the name of a service here
    assertThat(node.post("/Counter/visits/add", "1").statusCode()).isEqualTo(403);
  }

  @Test
  void nodesAccountIsCheckedOnceForEachConnection() {
    client.uid = ClientAccount.NODE;
    assertThat(node.post("/Counter/visits/add", "1").body()).isEqualTo("1");
    assertThat(node.post("/Counter/visits/add", "1").body()).isEqualTo("2");
    assertThat(client.asked).containsExactly(node.ingress.port());
  }
}
