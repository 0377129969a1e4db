package io.raftlessons.cluster.partition;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PeriodicAppendTest {
  private final List<CompletableFuture<?>> copies = new ArrayList<>();

  private CompletableFuture<?> append() {
    CompletableFuture<?> copy = new CompletableFuture<>();
    copies.add(copy);
    return copy;
  }

  @Test
  void commandIsRepeatedOnlyAfterThePreviousCopyHasEnded() {
    PeriodicAppend command = new PeriodicAppend(this::append);
    command.appendUnlessPending();
    command.appendUnlessPending();
    assertThat(copies).hasSize(1);

    copies.get(0).completeExceptionally(new IllegalStateException("not the leader"));
    command.appendUnlessPending();
    assertThat(copies).hasSize(2);
  }
}
