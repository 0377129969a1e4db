package io.raftlessons.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FreePortsTest {
  @Test
  void twoJvmsNeverGetTheSamePort() throws Exception {
    List<String> ours = manyPorts();
    Process other = new ChildJvm().running(FreePortsTest.class).start();
    try (var output = other.inputReader(UTF_8)) {
      assertThat(output.lines()).hasSizeGreaterThan(100).doesNotContainAnyElementsOf(ours);
    }
    assertThat(other.waitFor()).isZero();
  }

  public static void main(String[] arguments) {
    manyPorts().forEach(System.out::println);
  }

  /** Asks for more than half of the whole range. */
  private static List<String> manyPorts() {
    return Stream.generate(FreePorts::next).limit(3_000).distinct().map(String::valueOf).toList();
  }
}
