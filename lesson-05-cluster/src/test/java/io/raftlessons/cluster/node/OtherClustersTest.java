package io.raftlessons.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.raftlessons.cluster.operator.NodeCalls;
import io.raftlessons.cluster.operator.wire.Identity;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OtherClustersTest {
  /** The fingerprint of the cluster at each address that answers. */
  private final Map<String, Long> clusters = new HashMap<>(Map.of("a:1", 7L, "b:1", 8L));

  private final NodeCalls calls =
      new NodeCalls(Optional.empty()) {
        @Override
        @SuppressWarnings("unchecked") // The check asks for nothing but identities.
        public <Q extends Message, A extends Message> Iterator<A> call(
            String address, MethodDescriptor<Q, A> method, Q request, Duration limit) {
          Long cluster = clusters.get(address);
          if (cluster == null) {
            throw Status.FAILED_PRECONDITION.asRuntimeException();
          }
          return (Iterator<A>)
              List.of(Identity.newBuilder().setCluster(cluster).build()).iterator();
        }
      };

  @Test
  void anotherClusterIsReportedAsLongAsItAnswers() {
    try (OtherClusters others = new OtherClusters(7, List.of("a:1", "b:1", "c:1"), calls)) {
      others.check();
      assertThat(others.problems())
          .singleElement()
          .asString()
          .contains("another cluster answers at b:1", "Delete nothing");
      clusters.remove("b:1");
      others.check();
      assertThat(others.problems()).isEmpty();
    }
  }
}
