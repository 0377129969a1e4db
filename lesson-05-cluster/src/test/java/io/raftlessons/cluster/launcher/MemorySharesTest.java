package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.config.ConfigLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemorySharesTest {
  private final Set<Integer> nodes = new TreeSet<>();
  private final List<Integer> divisors = new ArrayList<>();
  private MemoryShares shares = shares(4, "auto");

  private MemoryShares shares(long gibibytes, String heap) {
    return new MemoryShares(
        ConfigLoader.load(Map.of("heap", heap), Map.of()), gibibytes << 30, nodes);
  }

  private void start(Integer... numbers) {
    nodes.addAll(List.of(numbers));
    List.of(numbers).forEach(node -> shares.start(node, divisors::add));
  }

  private void replaceNode3ByNode4() {
    start(1, 2, 3);
    start(4);
    nodes.remove(3);
  }

  @Test
  void memoryIsDividedByAllNodesInAnyOrderOfStartsAndAtLeastByThree() {
    start(1);
    start(5, 4, 3, 2);
    start(1);
    assertThat(divisors).containsExactly(3, 5, 5, 5, 5, 5);
    assertThat(shares.advice()).as("a cluster that has grown").isEmpty();
  }

  @Test
  void replacementIsNamedUntilARestartGivesItTheShareOfTheRemovedNode() {
    replaceNode3ByNode4();
    assertThat(shares.advice().strip()).hasLineCount(1).contains("'cluster stop 4'");
    start(4);
    assertThat(divisors).containsExactly(3, 3, 3, 4, 3);
    assertThat(shares.advice()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"16,auto", "1,auto", "4,512m"})
  void noRestartIsAdvisedIfTheHeapWouldStayTheSame(long gibibytes, String heap) {
    shares = shares(gibibytes, heap);
    replaceNode3ByNode4();
    assertThat(shares.advice()).isEmpty();
  }
}
