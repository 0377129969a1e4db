package io.raftlessons.cluster.log.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.cluster.log.Chain;
import io.raftlessons.cluster.log.LogConfig;
import io.raftlessons.cluster.log.PartitionLog;
import io.raftlessons.cluster.log.ReferenceLogServer;
import io.raftlessons.cluster.log.Segment;
import io.raftlessons.cluster.log.TestedLog;
import io.raftlessons.cluster.log.driver.LogNode.PartitionFactory;
import io.raftlessons.cluster.metadata.Metadata;
import io.raftlessons.replication.InmemLogStore;
import io.raftlessons.replication.LogStore;
import io.raftlessons.runtime.InmemTransport;
import io.raftlessons.runtime.RealDisk;
import io.raftlessons.runtime.RealHost;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.SegmentMessage;
import io.raftlessons.wire.Store;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogNodeTest {
  private static final IllegalStateException BUG = new IllegalStateException("a bug");

  @TempDir Path directory;

  @Test
  void reportsThatPartitionCannotStart() throws Exception {
    assertThat(
            failureOf(
                new InmemLogStore(),
                (partition, copies, now) -> {
                  throw BUG;
                }))
        .isSameAs(BUG);
  }

  @Test
  void reportsBugOfCopyStore() throws Exception {
    LogStore broken =
        (LogStore)
            Proxy.newProxyInstance(
                LogStore.class.getClassLoader(),
                new Class<?>[] {LogStore.class},
                (proxy, method, arguments) -> {
                  throw BUG;
                });
    assertThat(
            failureOf(
                broken,
                (partition, copies, now) -> {
                  throw new AssertionError("started without its copy store");
                }))
        .isSameAs(BUG);
  }

  /** Starts a node with one partition, and returns the failure that it reports. */
  private Throwable failureOf(LogStore store, PartitionFactory factory) throws Exception {
    CompletableFuture<Throwable> failure = new CompletableFuture<>();
    LogConfig config = LogConfig.defaults();
    try (RealHost host = new RealHost("n1", new InmemTransport("n1"), new RealDisk(directory))) {
      new LogNode(
              config,
              new LogNode.Identity("n1", 0, 1),
              host,
              message -> {},
              new NoMetadata(),
              store,
              new ReferenceLogServer(config),
              failure::complete)
          .start(1, factory);
      return failure.get(10, TimeUnit.SECONDS);
    }
  }

  private static class NoMetadata implements Metadata {
    @Override
    public CompletableFuture<Optional<String>> get(String key) {
      return CompletableFuture.failedFuture(new IOException("no metadata"));
    }

    @Override
    public CompletableFuture<Boolean> compareAndSet(
        String key, Optional<String> expected, String value) {
      return CompletableFuture.failedFuture(new IOException("no metadata"));
    }
  }

  /** The leader does not hand over to such a node. */
  @Test
  void answersThatItsStateMachineLacksOlderRecords() throws Exception {
    LogConfig config = LogConfig.defaults();
    Queue<Envelope> sent = new ConcurrentLinkedQueue<>();
    Segment old = new Segment("a", 1, 1, "n2", 1, new TreeMap<>(Map.of("n2", 2L)));
    Segment last = new Segment("b", 2, 3, "n2", 1, new TreeMap<>(Map.of("n1", 1L, "n2", 2L)));
    String chain = new Chain(2, List.of(old, last)).text();
    try (RealHost host = new RealHost("n1", new InmemTransport("n1"), new RealDisk(directory))) {
      LogNode node =
          new LogNode(
              config,
              new LogNode.Identity("n1", 0, 1),
              host,
              sent::add,
              new NoMetadata() {
                @Override
                public CompletableFuture<Optional<String>> get(String key) {
                  return CompletableFuture.completedFuture(Optional.of(chain));
                }
              },
              new InmemLogStore(),
              new ReferenceLogServer(config),
              failure -> {});
      PartitionLog.Listener listener = (first, records) -> {};
      List<String> voters = List.of("n1", "n2");
      node.start(1, TestedLog.onN1(config, voters, listener)).get(10, TimeUnit.SECONDS);
      Store heartbeat = Store.newBuilder().setChainVersion(1).setBase(3).setFirst(3).build();
      Envelope message =
          Envelope.newBuilder()
              .setFrom("n2")
              .setSegmentMessage(SegmentMessage.newBuilder().setSegment("b").setStore(heartbeat))
              .build();
      await()
          .untilAsserted(
              () -> {
                node.receive(message);
                assertThat(sent)
                    .anyMatch(
                        answer -> answer.getSegmentMessage().getStored().getLacksOlderRecords());
              });

      node.call(0, call -> call.log().skipTo(3));
      await()
          .untilAsserted(
              () -> {
                sent.clear();
                node.receive(message);
                assertThat(sent)
                    .anyMatch(
                        answer ->
                            answer.getSegmentMessage().hasStored()
                                && !answer.getSegmentMessage().getStored().getLacksOlderRecords());
              });
    }
  }

  /** The store is closed after the node has stopped, so a write must not begin later. */
  @Test
  void stopCompletesAfterTheLastWrite() throws Exception {
    CountDownLatch opening = new CountDownLatch(1);
    CountDownLatch mayOpen = new CountDownLatch(1);
    LogStore slow =
        (LogStore)
            Proxy.newProxyInstance(
                LogStore.class.getClassLoader(),
                new Class<?>[] {LogStore.class},
                (proxy, method, arguments) -> {
                  opening.countDown();
                  mayOpen.await();
                  return method.invoke(new InmemLogStore(), arguments);
                });
    LogConfig config = LogConfig.defaults();
    try (RealHost host = new RealHost("n1", new InmemTransport("n1"), new RealDisk(directory))) {
      LogNode node =
          new LogNode(
              config,
              new LogNode.Identity("n1", 0, 1),
              host,
              message -> {},
              new NoMetadata(),
              slow,
              new ReferenceLogServer(config),
              failure -> {});
      CompletableFuture<Void> started = node.start(0, (partition, copies, now) -> null);
      opening.await();
      CompletableFuture<Void> stopped = node.stop();
      assertThat(stopped).isNotDone();
      mayOpen.countDown();
      assertThat(stopped).succeedsWithin(Duration.ofSeconds(10));
      assertThat(started).succeedsWithin(Duration.ofSeconds(10));
    }
  }
}
