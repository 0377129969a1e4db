package io.raftlessons.cluster.log.driver;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.Chain;
import io.raftlessons.cluster.log.LogConfig;
import io.raftlessons.cluster.log.PartitionLog;
import io.raftlessons.cluster.log.ReferenceLogServer;
import io.raftlessons.cluster.log.Segment;
import io.raftlessons.cluster.log.TestedLog;
import io.raftlessons.cluster.log.wire.Append;
import io.raftlessons.cluster.log.wire.Begin;
import io.raftlessons.cluster.log.wire.CopyChange;
import io.raftlessons.cluster.log.wire.DeleteCopy;
import io.raftlessons.cluster.log.wire.TrimCopy;
import io.raftlessons.cluster.metadata.Metadata;
import io.raftlessons.replication.InmemLogStore;
import io.raftlessons.runtime.InmemTransport;
import io.raftlessons.runtime.RealDisk;
import io.raftlessons.runtime.RealHost;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts node n1 on a disk whose copies do not fit the chain under the usual key. */
class LostChainTest {
  private static final LogConfig CONFIG = LogConfig.defaults();
  private static final String ASCII = "/log/0000000000000000/0";
  private static final String ARABIC = "/log/0000000000000000/\u0660";
  private static final String PERSIAN = "/log/0000000000000000/\u06f0";
  private static final String NEW_LOG = "the node begins a new log";
  private static final String STOP = "this node has records of partition 0";
  private static final Begin FIRST = Begin.newBuilder().setBase(1).setWriter("n1").build();
  private static final CopyChange RECORD =
      change("a").setAppend(Append.newBuilder().setFirst(1).addRecords(ByteString.EMPTY)).build();

  private final Map<String, Chain> chains = new TreeMap<>();

  /** Completes with {@link #NEW_LOG}, or with the reason why the node stops. */
  private final CompletableFuture<String> outcome = new CompletableFuture<>();

  private RealHost host;

  private final class Group implements Metadata {
    @Override
    public CompletableFuture<Optional<String>> get(String key) {
      return completedFuture(Optional.ofNullable(chains.get(key)).map(Chain::text));
    }

    @Override
    public CompletableFuture<Boolean> compareAndSet(
        String key, Optional<String> expected, String value) {
      outcome.complete(NEW_LOG);
      return new CompletableFuture<>();
    }
  }

  @BeforeEach
  void startHost(@TempDir Path directory) throws IOException {
    host = new RealHost("n1", new InmemTransport("n1"), new RealDisk(directory));
  }

  @AfterEach
  void stopHost() {
    host.close();
  }

  private static CopyChange.Builder change(String segment) {
    return CopyChange.newBuilder().setSegment(segment);
  }

  private static CopyChange copyOf(String segment) {
    return change(segment).setBegin(FIRST).build();
  }

  private static Chain chainOf(String segment) {
    return new Chain(
        1, List.of(new Segment(segment, 1, 1, "n1", 1, new TreeMap<>(Map.of("n1", 1L)))));
  }

  private LogNode nodeWith(CopyChange... changes) throws IOException {
    InmemLogStore store = new InmemLogStore();
    new CopyStore(store).write(List.of(changes));
    return new LogNode(
        CONFIG,
        new LogNode.Identity("n1", 0, 1),
        host,
        message -> {},
        new Group(),
        store,
        new ReferenceLogServer(CONFIG),
        failure -> outcome.complete(failure.getMessage()));
  }

  private String start(LogNode node, long firstAfterSnapshot) throws Exception {
    LogNode.PartitionFactory factory =
        TestedLog.onN1(CONFIG, List.of("n1"), (first, records) -> {});
    node.start(
        1,
        (partition, copies, now) -> {
          PartitionLog log = factory.create(partition, copies, now);
          log.skipTo(firstAfterSnapshot);
          return log;
        });
    return outcome.get(30, TimeUnit.SECONDS);
  }

  private Optional<String> keyWith(CopyChange... changes) throws Exception {
    LogNode node = nodeWith(changes);
    node.start(0, (partition, copies, now) -> null);
    return new ChainKeySearch(node, host.loop("apply"), partition -> completedFuture(chains))
        .find(0)
        .get(30, TimeUnit.SECONDS);
  }

  @Test
  void recordWithoutAChainStopsTheNode() throws Exception {
    assertThat(start(nodeWith(copyOf("a"), RECORD), 1)).startsWith(STOP);
  }

  @Test
  void trimmedCopyWithoutAChainStopsTheNode() throws Exception {
    TrimCopy trim = TrimCopy.newBuilder().setBegin(FIRST).setFirst(2).build();
    assertThat(start(nodeWith(change("a").setTrim(trim).build()), 1)).startsWith(STOP);
  }

  @Test
  void snapshotWithoutAChainStopsTheNode() throws Exception {
    assertThat(start(nodeWith(copyOf("a")), 2)).startsWith(STOP);
  }

  @Test
  void emptyCopyFromACrashedFirstStartDoesNotStopTheNode() throws Exception {
    assertThat(start(nodeWith(copyOf("a")), 1)).isEqualTo(NEW_LOG);
  }

  @Test
  void recoveryAcceptsRecordsWithoutAChain() throws Exception {
    LogNode node = nodeWith(copyOf("a"), RECORD);
    node.acceptLostChainsWhile(() -> true);
    assertThat(start(node, 1)).isEqualTo(NEW_LOG);
  }

  @Test
  void onlyChainIsFoundEvenWithoutItsCopy() throws Exception {
    assertThat(keyWith(copyOf("other"))).contains(ASCII);
    chains.put(PERSIAN, chainOf("a"));
    assertThat(keyWith(copyOf("other"))).contains(PERSIAN);
  }

  @Test
  void chainWithAsciiDigitsWinsUnlessTheNodeHasDeletedItForAnother() throws Exception {
    chains.put(PERSIAN, chainOf("a"));
    chains.put(ASCII, chainOf("b"));
    CopyChange deletion = change("b").setDelete(DeleteCopy.getDefaultInstance()).build();
    assertThat(keyWith(copyOf("a"), copyOf("b"))).contains(ASCII);
    assertThat(keyWith(copyOf("a"), copyOf("b"), deletion)).contains(PERSIAN);
  }

  @Test
  void nodeDoesNotGuessBetweenTwoRegionalChains() throws Exception {
    chains.put(PERSIAN, chainOf("a"));
    chains.put(ARABIC, chainOf("b"));
    assertThat(keyWith(copyOf("a"))).contains(PERSIAN);
    assertThat(keyWith(copyOf("a"), copyOf("b"))).isEmpty();
  }
}
