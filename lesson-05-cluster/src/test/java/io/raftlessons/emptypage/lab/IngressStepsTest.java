package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.ingress.check.SerialIngress;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class IngressStepsTest extends StepsContract {
  IngressStepsTest() throws IOException {
    super(RaftLesson.INGRESS);
  }

  @Test
  void ingressThatServesCallsInTurnLacksNoStep() {
    assertThat(nextStep(Implementation.ofIngress(SerialIngress::new))).isEmpty();
  }
}
