package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchIOException;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.raftlessons.cluster.config.ClusterConfig;
import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.cluster.config.Settings.Listener;
import io.raftlessons.cluster.operator.CreationClaim;
import io.raftlessons.cluster.operator.NodeCalls;
import io.raftlessons.cluster.operator.wire.IdentifyRequest;
import io.raftlessons.cluster.operator.wire.Identity;
import io.raftlessons.cluster.operator.wire.OperatorGrpc;
import io.raftlessons.cluster.operator.wire.Question;
import io.raftlessons.runtime.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("cluster")
class ClusterSearchTest {
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Future<ClusterIdentity>> searches = new ArrayList<>();
  private final List<AutoCloseable> open = new ArrayList<>();

  /** The number of requests that each node has sent, by the number of the node. */
  private final AtomicIntegerArray requests = new AtomicIntegerArray(4);

  @AfterEach
  void stopSearches() throws Exception {
    threads.shutdownNow();
    assertThat(threads.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
    for (AutoCloseable resource : open) {
      resource.close();
    }
  }

  /** Answers as a node whose cluster's fingerprint is the port. */
  private static final class Nodes extends NodeCalls {
    Nodes() {
      super(Optional.empty());
    }

    @Override
    @SuppressWarnings("unchecked") // The search asks for nothing but identities.
    public <Q extends Message, A extends Message> Iterator<A> call(
        String address, MethodDescriptor<Q, A> method, Q request, Duration limit) {
      long port = Long.parseLong(address.substring(address.indexOf(':') + 1));
      Identity identity =
          Identity.newBuilder().setClusterName("raft-lessons").setCluster(port).build();
      return (Iterator<A>) List.of(identity).iterator();
    }
  }

  @Test
  void twoClustersOfTheSameNameAreReported() {
    ClusterConfig config =
        ConfigLoader.load(
            Map.of("node-name", "node-3", "metadata-client.addresses", "raft-1:1,raft-2:2"),
            Map.of());
    assertThatThrownBy(() -> new ClusterSearch(config, new Nodes(), claim(3, 0)).findOrCreate())
        .isInstanceOf(CommandException.class)
        .hasMessageContaining("different ones answer at raft-1:1 and raft-2:2");
  }

  private static CreationClaim claim(int node, int port) {
    return new CreationClaim(
        "node-" + node,
        new InetSocketAddress("127.0.0.1", port),
        Optional.empty(),
        Optional.empty());
  }

  private static ClusterSearch search(
      int node, String addresses, NodeCalls calls, CreationClaim claim) {
    Map<String, String> flags =
        Map.of(
            "node-name",
            "node-" + node,
            "auto-provision",
            "true",
            "bootstrap-expect",
            "1",
            "metadata-client.addresses",
            addresses);
    return new ClusterSearch(
        ConfigLoader.load(flags, Map.of()), calls, claim, Duration.ofMillis(5));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void onlyOneOfThreeNodesCreatesTheCluster(boolean lastIsAhead, @TempDir Path data)
      throws Exception {
    Commands ports = new Commands(data);
    String addresses =
        IntStream.rangeClosed(1, 3)
            .mapToObj(node -> "127.0.0.1:" + ports.port(node, Listener.NODE))
            .collect(Collectors.joining(","));
    for (int node : List.of(3, 2, 1)) {
      NodeCalls calls = counting(node);
      CreationClaim claim = claim(node, ports.port(node, Listener.NODE));
      open.addAll(List.of(calls, claim));
      searches.add(threads.submit(search(node, addresses, calls, claim)::findOrCreate));
      if (lastIsAhead && node == 3) {
        assertThat(searches.get(0).get().bootstrapped()).as("alone, it creates one").isFalse();
      }
    }
    await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () ->
                searches.stream().anyMatch(Future::isDone)
                    && IntStream.rangeClosed(1, 3)
                        .allMatch(
                            node -> searches.get(3 - node).isDone() || requests.get(node) > 150));
    assertThat(searches).filteredOn(Future::isDone).singleElement().satisfies(Future::get);
  }

  @ParameterizedTest
  @CsvSource({"'1,2,3', '1,2,3'", "'1,2,3', 1", "'2,3', 1"})
  @Tag("slow")
  void byDefaultTheFounderWaitsForEachListedNode(
      String ofFounder, String ofOthers, @TempDir Path data) throws Exception {
    Commands ports = new Commands(data);
    for (int node : List.of(1, 2, 3)) {
      assertThat(searches).as("before node-%s starts", node).noneMatch(Future::isDone);
      String addresses =
          Stream.of((node == 1 ? ofFounder : ofOthers).split(","))
              .map(number -> "127.0.0.1:" + ports.port(Integer.parseInt(number), Listener.NODE))
              .collect(Collectors.joining(","));
      Map<String, String> flags =
          Map.of(
              "node-name",
              "node-" + node,
              "auto-provision",
              "node-1",
              "metadata-client.addresses",
              addresses);
      NodeCalls calls = counting(node);
      CreationClaim claim = claim(node, ports.port(node, Listener.NODE));
      open.addAll(List.of(calls, claim));
      ClusterConfig config = ConfigLoader.load(flags, ports.environment);
      searches.add(
          threads.submit(
              new ClusterSearch(config, calls, claim, Duration.ofMillis(5))::findOrCreate));
      int before = requests.get(1);
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> requests.get(1) > before + 45 || searches.get(0).isDone());
    }
    assertThat(searches.get(0).get(1, TimeUnit.MINUTES).bootstrapped()).isFalse();
  }

  @Test
  void nodeThatListsOnlyItselfCreatesTheClusterAlthoughItCannotReachItself() throws Exception {
    try (CreationClaim claim = claim(1, 0);
        NodeCalls calls =
            new NodeCalls(Optional.empty()) {
              @Override
              public <Q extends Message, A extends Message> Iterator<A> call(
                  String address, MethodDescriptor<Q, A> method, Q request, Duration limit) {
                throw Status.UNAVAILABLE.asRuntimeException();
              }
            }) {
      Map<String, String> flags =
          Map.of(
              "node-name", "node-1",
              "auto-provision", "true",
              "advertised-address", "raft-1",
              "metadata-client.addresses", "raft-1:5122");
      ClusterSearch search =
          new ClusterSearch(ConfigLoader.load(flags, Map.of()), calls, claim, Duration.ofMillis(5));
      assertThat(threads.submit(search::findOrCreate).get(1, TimeUnit.MINUTES).bootstrapped())
          .isFalse();
    }
  }

  private static ClusterConfig expectingThree(int node, String creator, String addresses) {
    return ConfigLoader.load(
        Map.of(
            "node-name",
            "node-" + node,
            "auto-provision",
            creator,
            "bootstrap-expect",
            "3",
            "metadata-client.addresses",
            addresses),
        Map.of());
  }

  @ParameterizedTest
  @ValueSource(strings = {"node-1", "true"})
  @Tag("slow")
  @Tag("release")
  void clusterIsCreatedOnlyWhenAllExpectedNodesRunWithoutData(String creator, @TempDir Path data)
      throws Exception {
    Commands ports = new Commands(data);
    // Each node has two addresses, and must count only once.
    String addresses =
        IntStream.rangeClosed(1, 3)
            .mapToObj(
                n ->
                    String.format(
                        Locale.ROOT, "127.0.0.1:%1$d,localhost:%1$d", ports.port(n, Listener.NODE)))
            .collect(Collectors.joining(","));
    for (int node : List.of(1, 2, 3)) {
      assertThat(searches).as("before node-%s starts", node).noneMatch(Future::isDone);
      NodeCalls calls = counting(node);
      CreationClaim claim = claim(node, ports.port(node, Listener.NODE));
      open.addAll(List.of(calls, claim));
      ClusterConfig config = expectingThree(node, creator, addresses);
      searches.add(
          threads.submit(
              new ClusterSearch(config, calls, claim, Duration.ofMillis(5))::findOrCreate));
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> requests.get(node) > 150 || searches.stream().anyMatch(Future::isDone));
    }
    assertThat(searches.get(0).get(1, TimeUnit.MINUTES).bootstrapped()).isFalse();
    assertThat(searches).filteredOn(Future::isDone).hasSize(1);
  }

  /** Returns real calls that count the requests of a node. */
  private NodeCalls counting(int node) {
    return new NodeCalls(Optional.empty()) {
      @Override
      public <Q extends Message, A extends Message> Iterator<A> call(
          String address, MethodDescriptor<Q, A> method, Q request, Duration limit) {
        requests.incrementAndGet(node);
        return super.call(address, method, request, limit);
      }
    };
  }

  @Test
  void waitingNodeAnswersEveryMethodThatItHasNoData(@TempDir Path data) throws Exception {
    int port = new Commands(data).port(1, Listener.NODE);
    try (CreationClaim claim = claim(1, port);
        NodeCalls calls = new NodeCalls(Optional.empty())) {
      claim.listen();
      assertThatThrownBy(
              () ->
                  calls
                      .call(
                          "127.0.0.1:" + port,
                          OperatorGrpc.getAppliedMethod(),
                          Question.getDefaultInstance(),
                          Duration.ofMinutes(1))
                      .next())
          .hasMessage("FAILED_PRECONDITION: node-1 has no data");
    }
  }

  @Test
  void expectingMoreNodesThanAddressesIsRefused() {
    ClusterConfig config = expectingThree(1, "true", "raft-2:2");
    assertThatThrownBy(() -> new ClusterSearch(config, new Nodes(), claim(1, 0)).findOrCreate())
        .isInstanceOf(CommandException.class)
        .hasMessageContaining("RAFT_BOOTSTRAP_EXPECT is 3, but");
  }

  @Test
  void nodeCreatesNoClusterWhileAnotherOneIsOnlySlow() throws Exception {
    AtomicInteger asked = new AtomicInteger();
    try (ServerSocket slow = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
        CreationClaim claim = claim(1, 0);
        NodeCalls calls =
            new NodeCalls(Optional.empty()) {
              @Override
              public <Q extends Message, A extends Message> Iterator<A> call(
                  String address, MethodDescriptor<Q, A> method, Q request, Duration limit) {
                boolean runs = asked.incrementAndGet() <= 10;
                throw (runs ? Status.DEADLINE_EXCEEDED : Status.FAILED_PRECONDITION)
                    .asRuntimeException();
              }
            }) {
      search(1, "127.0.0.1:" + slow.getLocalPort(), calls, claim).findOrCreate();
      assertThat(asked).hasValue(13);
    }
  }

  /**
   * Returns why node-1 waits, if it may not create a cluster and lists node-2 and node-3.
   *
   * @param answers what each of the two is: "empty", "joining", "member" or "silent"
   */
  private static String reasonToWait(String... answers) throws Exception {
    try (CreationClaim own = claim(1, 0);
        NodeCalls calls =
            new NodeCalls(Optional.empty()) {
              @Override
              @SuppressWarnings("unchecked") // Only requests for identities get an answer.
              public <Q extends Message, A extends Message> Iterator<A> call(
                  String address, MethodDescriptor<Q, A> method, Q request, Duration limit) {
                if (!(request instanceof IdentifyRequest)) {
                  throw Status.PERMISSION_DENIED.asRuntimeException();
                }
                return (Iterator<A>)
                    List.of(identityOf(answers[address.equals("raft-2:2") ? 0 : 1])).iterator();
              }
            }) {
      Map<String, String> flags =
          Map.of("node-name", "node-1", "metadata-client.addresses", "raft-2:2,raft-3:3");
      return firstReasonOf(new ClusterSearch(ConfigLoader.load(flags, Map.of()), calls, own));
    }
  }

  private static Identity identityOf(String answer) {
    Metadata empty = new Metadata();
    empty.put(Metadata.Key.of("empty-node", Metadata.ASCII_STRING_MARSHALLER), "node-2");
    return switch (answer) {
      case "silent" -> throw Status.UNAVAILABLE.asRuntimeException();
      case "empty" -> throw Status.FAILED_PRECONDITION.asRuntimeException(empty);
      default ->
          Identity.newBuilder()
              .setClusterName("raft-lessons")
              .setWithoutData(answer.equals("joining"))
              .build();
    };
  }

  @Test
  void wayOutIsNamedIfAllNodesAnswerThatTheyHaveNoData() throws Exception {
    assertThat(reasonToWait("empty", "joining"))
        .contains("move their data directories away", "--auto-provision");
    assertThat(reasonToWait("empty", "empty")).contains("--auto-provision").doesNotContain("away");
  }

  @Test
  void nodeThatHasSeenAClusterHasNoDataButLetsNobodyCreateAnother() throws Exception {
    int port = FreePorts.next();
    Map<String, String> flags =
        Map.of(
            "node-name", "node-1",
            "auto-provision", "true",
            "metadata-client.addresses", "127.0.0.1:" + port);
    try (CreationClaim own = claim(1, 0);
        CreationClaim other = claim(2, port);
        NodeCalls calls = counting(1)) {
      other.listen();
      other.noteCluster();
      ClusterSearch search = new ClusterSearch(ConfigLoader.load(flags, Map.of()), calls, own);
      assertThat(firstReasonOf(search)).contains("creates no cluster yet", "stop all nodes");
    }
  }

  /** Otherwise the other nodes would advise a restart with --auto-provision for a moment. */
  @Test
  void founderAnnouncesItsClaimBeforeItAsksAnyNode() throws Exception {
    List<Boolean> wasAnnounced = new ArrayList<>();
    try (CreationClaim claim = claim(1, 0);
        NodeCalls calls =
            new NodeCalls(Optional.empty()) {
              @Override
              public <Q extends Message, A extends Message> Iterator<A> call(
                  String address, MethodDescriptor<Q, A> method, Q request, Duration limit) {
                wasAnnounced.add(claim.isAnnounced());
                throw Status.UNAVAILABLE.asRuntimeException();
              }
            }) {
      firstReasonOf(search(1, "raft-2:2", calls, claim));
    }
    assertThat(wasAnnounced).containsOnly(true);
  }

  private static String firstReasonOf(ClusterSearch search) {
    search.reportTo(
        step -> {
          throw new IOException(step);
        });
    return catchIOException(search::findOrCreate).getMessage();
  }

  @ParameterizedTest
  @ValueSource(strings = {"member", "silent"})
  void noNewClusterIsAdvisedWhileANodeMayHaveData(String other) throws Exception {
    assertThat(reasonToWait("joining", other))
        .contains("cluster recover")
        .doesNotContain("away", "--auto-provision");
  }
}
