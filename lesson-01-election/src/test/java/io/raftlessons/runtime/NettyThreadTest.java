package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class NettyThreadTest {
  private final List<Throwable> died = new CopyOnWriteArrayList<>();
  private final NettyThread thread = new NettyThread("netty-under-test", died::add);

  @Test
  void unexpectedEndOfTheThreadIsReported() {
    assertThat(thread.post(() -> {})).isTrue();
    thread.group().shutdownGracefully(0, 0, TimeUnit.SECONDS);
    await().atMost(Duration.ofSeconds(20)).until(() -> !died.isEmpty());
    assertThat(died).singleElement().asString().contains("netty-under-test");
  }

  @Test
  void shutdownIsNotReported() {
    assertThat(thread.post(() -> {})).isTrue();
    thread.release(20);
    assertThat(thread.executor().isTerminated()).isTrue();
    assertThat(died).isEmpty();
  }
}
