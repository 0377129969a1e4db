package io.raftlessons.cluster.log;

import static io.raftlessons.cluster.log.LogMessages.chain;
import static io.raftlessons.cluster.log.LogMessages.segment;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ChainTest {
  private static final Segment FIRST = segment("s1", 1, "a", "a", "b", "c");
  private static final Segment SECOND = segment("s2", 5, "b", "a", "b");

  @Test
  void recordBelongsToTheSegmentThatBeginsWithIt() {
    Chain chain = chain(2, FIRST, SECOND);
    assertThat(chain.segmentAt(4)).contains(FIRST);
    assertThat(chain.segmentAt(5)).contains(SECOND);
    assertThat(chain.endOf(FIRST)).isEqualTo(5);
    assertThat(chain.endOf(SECOND)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void textOfAChainIsCanonicalJson() {
    Chain chain = chain(2, FIRST, SECOND);
    String text = chain.text();
    assertThat(text)
        .startsWith("{\"segments\":[{\"base\":1,\"copies\":2,\"epoch\":1,\"id\":\"s1\",");
    assertThat(Chain.parse(text)).isEqualTo(chain);
    assertThatThrownBy(() -> Chain.parse("{}")).hasMessageContaining("not a chain: {}");
  }
}
