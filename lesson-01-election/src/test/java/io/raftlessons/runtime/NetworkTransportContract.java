package io.raftlessons.runtime;

import static io.raftlessons.runtime.Latches.awaitUninterrupted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Server;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What both transports promise about messages, queues and addresses. */
@Timeout(120)
abstract class NetworkTransportContract extends NetworkFixture {
  @Test
  void manyMessagesArriveInOrder() {
    int count = 100_000;
    NetworkTransport a = start(options("a").queue(count, 64 << 20));
    NetworkTransport b = start("b");
    long[] terms = new long[count];
    AtomicLong received = new AtomicLong();
    b.handle(m -> terms[(int) received.getAndIncrement()] = m.getTerm());
    connect(a, "b", b);
    for (int i = 0; i < count; i++) {
      a.send(message("a", "b", i));
    }
    await().atMost(SOON).until(() -> received.get() == count);
    assertThat(terms).isEqualTo(LongStream.range(0, count).toArray());
    assertThat(stat(a, "sent")).isEqualTo(count);
    assertThat(stat(b, "received")).isEqualTo(count);
    assertThat(stat(a, "dropped")).isZero();
  }

  @Test
  void messagesLargerThanAFrameArriveInOrder() {
    NetworkTransport a = start(options("a").queue(1000, 64 << 20));
    NetworkTransport b = start("b");
    List<Long> received = new CopyOnWriteArrayList<>();
    handle(b, m -> received.add(m.getTerm()));
    connect(a, "b", b);
    List<Long> expected = new ArrayList<>();
    for (long i = 0; i < 100; i++) {
      a.send(message("a", "b", i, i % 25 == 7 ? 3 << 20 : 100 << 10));
      expected.add(i);
    }
    await().atMost(SOON).until(() -> received.size() == expected.size());
    assertThat(received).isEqualTo(expected);
  }

  @Test
  void onlyMessagesAboveTheLimitAreDropped() {
    int limit = 1 << 20;
    NetworkTransport a = start(options("a").maxMessageBytes(limit));
    NetworkTransport b = start(options("b").maxMessageBytes(limit));
    List<Envelope> received = collect(b);
    connect(a, "b", b);
    Envelope small = message("a", "b", 1, limit - 100);
    Envelope largest = message("a", "b", 1, limit - 100 + limit - small.getSerializedSize());
    assertThat(largest.getSerializedSize()).isEqualTo(limit);
    a.send(message("a", "b", 1, limit));
    a.send(largest);
    await().atMost(SOON).until(() -> received.size() == 1);
    assertThat(received).containsExactly(largest);
    assertThat(stat(a, "dropped")).isEqualTo(1);
  }

  @Test
  void queuedSnapshotsDoNotDisplaceOtherMessages() {
    CountDownLatch goOn = new CountDownLatch(1);
    List<Envelope> received = new CopyOnWriteArrayList<>();
    NetworkTransport a =
        start(options("a").queue(1000, 5 << 20).alive(Duration.ofSeconds(1), SOON));
    NetworkTransport b = start(options("b").alive(Duration.ofSeconds(1), SOON));
    b.handle(
        m -> {
          if (m.hasInstallSnapshot()) {
            awaitUninterrupted(goOn);
          }
          received.add(m);
        });
    connect(a, "b", b);
    await()
        .pollInterval(Duration.ofMillis(5))
        .atMost(SOON)
        .until(
            () -> {
              a.send(chunk("a", "b", 256 << 10));
              return stat(a, "peer.b.snapshots.connected") == 1
                  && stat(a, "peer.b.snapshots.dropped") > 0;
            });
    for (int i = 0; i < 100; i++) {
      a.send(message("a", "b", i));
    }
    goOn.countDown();
    await().atMost(SOON).until(() -> received.stream().filter(m -> m.getTerm() == 99).count() == 1);
    assertThat(stat(a, "peer.b.dropped")).isZero();
    assertThat(stat(a, "peer.b.sent")).isEqualTo(100);
    await().atMost(SOON).until(() -> stat(a, "peer.b.snapshots.queued") == 0);
    assertThat(stat(a, "sent")).isEqualTo(100 + stat(a, "peer.b.snapshots.sent"));
  }

  @Test
  void streamForSnapshotsIsOpenedWithTheFirstSnapshot() {
    NetworkTransport a = start("a");
    NetworkTransport b = start("b");
    List<Envelope> received = collect(b);
    connect(a, "b", b);
    assertThat(stat(a, "peer.b.snapshots.connected")).isZero();
    a.send(chunk("a", "b", 5));
    await().atMost(SOON).until(() -> !received.isEmpty());
    assertThat(received).containsExactly(chunk("a", "b", 5));
    assertThat(stat(a, "peer.b.snapshots.sent")).isEqualTo(1);
    assertThat(stat(a, "peer.b.sent")).isZero();
  }

  /**
   * A second connection to the same peer would replace the first one. This server would then report
   * that the peer had refused the first one.
   */
  @Test
  @Tag("slow")
  @Tag("release")
  void peerThatIsAddedWhileMessagesAreSentRefusesNoConnection() throws InterruptedException {
    NetworkTransport a = start("a");
    NetworkTransport b = start("b");
    b.addPeer("a", a.advertisedAddress());
    await().atMost(SOON).until(() -> stat(a, "learned") == 1);
    AtomicBoolean done = new AtomicBoolean();
    Thread sender =
        new Thread(
            () -> {
              while (!done.get()) {
                a.send(message("a", "b", 1));
              }
            });
    sender.start();
    try {
      for (int i = 0; i < 50; i++) {
        a.removePeer("b");
        a.addPeer("b", b.advertisedAddress());
        await().atMost(SOON).until(() -> stat(a, "peer.b.connected") == 1);
        assertThat(a.refusals()).isEmpty();
      }
    } finally {
      done.set(true);
      sender.join();
    }
  }

  @Test
  void restartedPeerIsReachedAgain() {
    NetworkTransport a = start("a");
    NetworkTransport b = start("b");
    List<Envelope> first = collect(b);
    connect(a, "b", b);
    a.send(message("a", "b", 1));
    await().atMost(SOON).until(() -> first.size() == 1);
    int port = b.port();
    b.close();
    assertThat(b.port()).isEqualTo(-1);
    await().atMost(SOON).until(() -> stat(a, "peer.b.connected") == 0);

    NetworkTransport again = start(options("b").bind("127.0.0.1", port));
    List<Envelope> second = collect(again);
    await().atMost(SOON).until(() -> stat(a, "peer.b.connected") == 1);
    a.send(message("a", "b", 2));
    await().atMost(SOON).until(() -> !second.isEmpty());
    assertThat(second).containsExactly(message("a", "b", 2));
    assertThat(stat(a, "peer.b.connects")).isEqualTo(2);
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void messagesToAnUnreachablePeerAreDropped() {
    NetworkTransport a = start("a");
    NetworkTransport b = start("b");
    String gone = b.advertisedAddress();
    b.close();
    a.addPeer("b", gone);
    await()
        .atMost(SOON)
        .until(
            () -> {
              a.send(message("a", "b", 1));
              return stat(a, "peer.b.dropped") > 20;
            });
    a.send(message("a", "nobody", 1));
    assertThat(stat(a, "sent")).isZero();
    assertThat(stat(a, "peer.b.queued")).isLessThan(20);
    assertThat(stat(a, "dropped")).isEqualTo(stat(a, "peer.b.dropped") + 1);
  }

  @Test
  void refusedConnectionIsNoticedWithoutATimeout() {
    NetworkTransport a = start(options("a").alive(Duration.ofSeconds(1), Duration.ofHours(1)));
    NetworkTransport b = start("b");
    String gone = b.advertisedAddress();
    b.close();
    a.addPeer("b", gone);
    a.send(message("a", "b", 1));
    await().atMost(SOON).until(() -> stat(a, "peer.b.dropped") == 1);
  }

  @Test
  void connectionToAnUnresponsivePeerIsReplaced() throws IOException {
    NetworkTransport a = start(options("a").alive(Duration.ofMillis(50), Duration.ofMillis(300)));
    try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      silent.setSoTimeout((int) SOON.toMillis());
      a.addPeer("b", "127.0.0.1:" + silent.getLocalPort());
      try (Socket one = silent.accept();
          Socket two = silent.accept()) {
        assertThat(one.getRemoteSocketAddress()).isNotEqualTo(two.getRemoteSocketAddress());
      }
      assertThat(stat(a, "peer.b.connects")).isZero();
    }
  }

  @Test
  void serverCanListenAtThePortOfAnOutgoingConnection() throws IOException {
    NetworkTransport a = start("a");
    try (ServerSocket peer = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      peer.setSoTimeout((int) SOON.toMillis());
      a.addPeer("b", "127.0.0.1:" + peer.getLocalPort());
      // The kernel may give the same port to another program's connection, which then blocks it.
      Throwable refusal;
      int connections = 0;
      do {
        try (Socket fromA = peer.accept();
            ServerSocket server = new ServerSocket()) {
          server.setReuseAddress(true);
          refusal = catchThrowable(() -> server.bind(fromA.getRemoteSocketAddress()));
        }
      } while (refusal != null && ++connections < 5);
      // Java binds all ports exclusively on Windows.
      assertThat(refusal == null || OS.WINDOWS.isCurrentOs()).as("%s", refusal).isTrue();
    }
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void hungPeerDoesNotDelayMessagesToOthers() {
    NetworkTransport a =
        start(
            options("a").queue(50, 5 << 20).alive(Duration.ofMillis(100), Duration.ofMillis(1000)));
    NetworkTransport hung = start("b");
    NetworkTransport c = start("c");
    List<Envelope> atC = collect(c);
    CountDownLatch release = new CountDownLatch(1);
    AtomicLong atB = new AtomicLong();
    hung.handle(
        m -> {
          awaitUninterrupted(release);
          atB.incrementAndGet();
        });
    try {
      connect(a, "b", hung);
      connect(a, "c", c);
      for (int i = 0; i < 5_000; i++) {
        a.send(message("a", "b", i, 20_000));
      }
      assertThat(stat(a, "peer.b.dropped")).isPositive();
      assertThat(stat(a, "peer.b.queued")).isLessThanOrEqualTo(50);
      a.send(message("a", "c", 1));
      await().atMost(SOON).until(() -> atC.size() == 1);
      await().atMost(SOON).until(() -> stat(a, "peer.b.connected") == 0);
    } finally {
      release.countDown();
    }
    await().atMost(SOON).until(() -> stat(a, "peer.b.connected") == 1);
    long before = atB.get();
    await()
        .atMost(SOON)
        .until(
            () -> {
              a.send(message("a", "b", 1));
              return atB.get() > before;
            });
  }

  @Test
  void messagesBeyondTheQueuesByteLimitAreDropped() throws IOException {
    NetworkTransport a = start(options("a").maxMessageBytes(10_000).queue(1000, 25_000));
    try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress())) {
      a.addPeer("b", "127.0.0.1:" + silent.getLocalPort());
      for (int i = 0; i < 5; i++) {
        a.send(message("a", "b", i, 9_000));
      }
      assertThat(stat(a, "peer.b.queued")).isEqualTo(2);
      assertThat(stat(a, "peer.b.dropped")).isEqualTo(3);
    }
  }

  @Test
  void unknownPeerIsAnsweredAtItsAdvertisedAddress() {
    NetworkTransport a = start("a");
    NetworkTransport b = start("b");
    List<Envelope> atA = collect(a);
    b.handle(m -> b.send(message("b", m.getFrom(), m.getTerm() + 1)));
    connect(a, "b", b);
    a.send(message("a", "b", 1));
    await().atMost(SOON).until(() -> atA.size() == 1);
    assertThat(atA).containsExactly(message("b", "a", 2));
    assertThat(stat(b, "learned")).isEqualTo(1);

    a.close();
    NetworkTransport moved = start("a");
    List<Envelope> atMoved = collect(moved);
    connect(moved, "b", b);
    moved.send(message("a", "b", 3));
    await().atMost(SOON).until(() -> atMoved.size() == 1);
    assertThat(atMoved).containsExactly(message("b", "a", 4));
    assertThat(stat(b, "learned")).isEqualTo(1);
  }

  private static Configuration at(String id, NetworkTransport peer) {
    return at(id, peer.advertisedAddress());
  }

  private static Configuration at(String id, String address) {
    return Configuration.newBuilder()
        .addServers(Server.newBuilder().setId(id).setAddress(address))
        .build();
  }

  private static void sendUntilReceived(
      NetworkTransport from, Envelope message, List<Envelope> at) {
    await()
        .atMost(SOON)
        .until(
            () -> {
              from.send(message);
              return at.contains(message);
            });
  }

  @Test
  void memberThatDoesNotAnswerIsReachedAtItsNewAddressInTheConfiguration() {
    NetworkTransport a = start("a");
    NetworkTransport b = start("b");
    a.members(at("b", b));
    sendUntilReceived(a, message("a", "b", 1), collect(b));
    NetworkTransport moved = start("b");
    List<Envelope> atMoved = collect(moved);
    a.members(at("b", moved));
    b.close();
    sendUntilReceived(a, message("a", "b", 2), atMoved);
  }

  /** A server that reads the log from its beginning sees addresses that are no longer in use. */
  @Test
  void oldAddressInTheConfigurationDoesNotReplaceTheAdvertisedOne() {
    NetworkTransport a = start("a");
    NetworkTransport b = start("b");
    NetworkTransport old = start("b");
    String unused = old.advertisedAddress();
    old.close();
    connect(b, "a", a);
    await().atMost(SOON).until(() -> stat(a, "learned") == 1);
    a.members(
        Configuration.newBuilder()
            .addServers(Server.newBuilder().setId("b").setAddress(unused))
            .build());
    sendUntilReceived(a, message("a", "b", 1), collect(b));
    assertThat(b.refusals()).isEmpty();
  }

  /** A program may take the address that it adds from a configuration that is no longer in use. */
  @Test
  void peerWhoseAddedAddressIsOldIsAnsweredAtItsAdvertisedAddress() {
    NetworkTransport a = start("a");
    NetworkTransport b = start("b");
    NetworkTransport old = start("b");
    String unused = old.advertisedAddress();
    old.close();
    connect(b, "a", a);
    await().atMost(SOON).until(() -> stat(a, "learned") == 1);
    a.addPeer("b", unused);
    sendUntilReceived(a, message("a", "b", 1), collect(b));
  }

  /** Connects a and b in both directions, with the address of b from a's configuration. */
  private static void exchangeMessages(NetworkTransport a, NetworkTransport b) {
    a.members(at("b", b));
    connect(b, "a", a);
    sendUntilReceived(a, message("a", "b", 1), collect(b));
  }

  private String unusedAddress() {
    try (NetworkTransport gone = start("gone")) {
      return gone.advertisedAddress();
    }
  }

  @ParameterizedTest
  @CsvSource({"true,true", "true,false", "false,true", "false,false"})
  @Tag("slow")
  @Tag("release")
  void machineAtTheNewAddressReplacesTheRunningOldOne(boolean leads, boolean removedFirst) {
    NetworkTransport a = start("a");
    a.leadership(() -> leads);
    List<Envelope> atA = collect(a);
    NetworkTransport old = start("b");
    exchangeMessages(a, old);
    NetworkTransport fresh = start("b");

    if (removedFirst) {
      a.members(Configuration.getDefaultInstance());
    }
    a.members(at("b", fresh));

    connect(fresh, "a", a);
    sendUntilReceived(a, message("a", "b", 2), collect(fresh));
    sendUntilReceived(fresh, message("b", "a", 3), atA);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  @Tag("release")
  void leaderDoesNotUseTheOldAddressWhileTheNewOneIsDown(boolean added) {
    NetworkTransport a = start("a");
    a.leadership(() -> true);
    NetworkTransport old = start("b");
    exchangeMessages(a, old);
    String down = unusedAddress();

    if (added) {
      a.addPeer("b", down);
    } else {
      a.members(at("b", down));
    }

    assertCutOff(a, old);
    assertThat(a.unreachable()).containsOnlyKeys("b");
  }

  /** Asserts that no message passes between a and the old b, while b reconnects three times. */
  private static void assertCutOff(NetworkTransport a, NetworkTransport old) {
    List<Envelope> atOld = collect(old);
    List<Envelope> atA = collect(a);
    long refused = stat(a, "refused");
    await()
        .atMost(SOON)
        .until(
            () -> {
              a.send(message("a", "b", 9));
              if (stat(a, "refused") > refused) {
                old.send(message("b", "a", 9));
              }
              return stat(a, "refused") > refused + 3 && !a.unreachable().isEmpty();
            });
    assertThat(atOld).doesNotContain(message("a", "b", 9));
    assertThat(atA).isEmpty();
  }

  /** The leader may have moved back to an address that the follower's log has replaced. */
  @Test
  void followerAnswersAtAReplacedAddressUntilItLeads() {
    NetworkTransport a = start("a");
    AtomicBoolean leads = new AtomicBoolean();
    a.leadership(leads::get);
    NetworkTransport b = start("b");
    exchangeMessages(a, b);

    a.members(at("b", unusedAddress()));
    sendUntilReceived(a, message("a", "b", 2), collect(b));

    leads.set(true);
    assertCutOff(a, b);
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void connectionToARemovedMemberEndsButRepliesStillReachIt() {
    NetworkTransport a = start(options("a").alive(Duration.ofMillis(50), Duration.ofSeconds(1)));
    NetworkTransport b = start(options("b").alive(Duration.ofMillis(50), SOON));
    exchangeMessages(a, b);

    a.members(Configuration.getDefaultInstance());

    await().atMost(SOON).until(() -> stat(a, "peer.b.connected") == 0);
    sendUntilReceived(a, message("a", "b", 2), collect(b));
  }

  @Test
  void unreachablePeerIsReportedWithTheCauseUntilItAnswers() {
    NetworkTransport a = start("a");
    String address = unusedAddress();
    a.addPeer("b", address);
    await()
        .atMost(SOON)
        .untilAsserted(
            () ->
                assertThat(a.unreachable().get("b"))
                    .contains(address, SystemMessages.connectionRefused()));

    start(options("b").bind("127.0.0.1", Address.parse(address).port()));
    await().atMost(SOON).until(() -> a.unreachable().isEmpty());
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void pauseOfTheNetworkThreadDoesNotEndItsConnections() {
    Duration timeout = Duration.ofMillis(400);
    NetworkTransport a = start(options("a").alive(Duration.ofMillis(50), timeout));
    NetworkTransport b = start(options("b").alive(Duration.ofMillis(50), SOON));
    connect(a, "b", b);
    NetworkLoop loop = a.loop("raft").orElseThrow();
    long connects = stat(a, "peer.b.connects");
    AtomicBoolean over = new AtomicBoolean();

    loop.execute(
        () -> {
          long end = loop.now() + timeout.toNanos() * 3 / 2;
          await().until(() -> loop.now() > end);
          over.set(true);
        });

    await().atMost(SOON).untilTrue(over);
    loop.close();
    sendUntilReceived(a, message("a", "b", 1), collect(b));
    assertThat(stat(a, "peer.b.connects")).isEqualTo(connects);
  }

  @Test
  void addedAddressTakesPrecedenceOverTheConfiguration() {
    NetworkTransport a = start("a");
    NetworkTransport b = start("b");
    NetworkTransport other = start("b");
    List<Envelope> atOther = collect(other);
    a.members(at("b", other));
    a.addPeer("b", b.advertisedAddress());
    sendUntilReceived(a, message("a", "b", 1), collect(b));
    assertThat(atOther).isEmpty();
  }

  @Test
  void lostMessagesAreLoggedOncePerReceiverAndReason() throws IOException {
    NetworkTransport a = create(options("a").build());
    CapturedLog log = new CapturedLog(a.getClass());
    try (log;
        a) {
      a.send(message("a", "b", 1));
      a.send(message("a", "b", 2));
      a.start();
      a.members(
          Configuration.newBuilder()
              .addServers(Server.newBuilder().setId("b").setAddress("no-port"))
              .build());
      a.send(message("a", "b", 3));
      a.send(message("a", "b", 4));
    }
    assertThat(log.messages())
        .satisfiesExactly(
            first ->
                assertThat(first)
                    .contains("to b", "Call " + a.getClass().getSimpleName() + ".start()"),
            second ->
                assertThat(second)
                    .contains("to b", "configuration as host:port", "the port is missing"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.0.0.0:7001", "[::]:7001"})
  void transportThatAdvertisesAllAddressesStartsWithAWarning(String all) throws IOException {
    NetworkTransport a = create(options("a").advertisedAddress(all).build());
    CapturedLog log = new CapturedLog(a.getClass());
    try (log;
        a) {
      a.start();
      assertThat(a.advertisedAddress()).isEqualTo(all);
    }
    assertThat(log.messages()).anySatisfy(line -> assertThat(line).contains(all, "other machines"));
  }

  @Test
  void oldestLearnedPeerIsForgottenAtTheLimit() {
    NetworkTransport b = start(options("b").learnedPeers(2));
    for (String id : List.of("x", "y", "z")) {
      connect(start(id), "b", b);
    }
    await().atMost(SOON).until(() -> stat(b, "learned") == 2);
    b.send(message("b", "x", 1));
    assertThat(stat(b, "dropped")).isEqualTo(1);
    b.send(message("b", "z", 1));
    await().atMost(SOON).until(() -> stat(b, "sent") == 1);
  }

  /** A new node first learns the leader's address, and then gets it from the configuration. */
  @Test
  void addedPeerThatWasLearnedIsNotRefused() {
    NetworkTransport leader = start("a");
    NetworkTransport joining = start("b");
    List<Envelope> atLeader = collect(leader);
    connect(leader, "b", joining);
    joining.send(message("b", "a", 1));
    await().atMost(SOON).until(() -> !atLeader.isEmpty());
    connect(joining, "a", leader);
    joining.send(message("b", "a", 2));
    await().atMost(SOON).until(() -> atLeader.size() == 2);
    await()
        .during(Duration.ofMillis(300))
        .atMost(SOON)
        .untilAsserted(() -> assertThat(joining.refusals()).isEmpty());
  }

  @Test
  void peerCanBeMovedAndRemoved() {
    NetworkTransport a = start("a");
    NetworkTransport b = start("b");
    NetworkTransport moved = start("b");
    List<Envelope> atB = collect(b);
    List<Envelope> atMoved = collect(moved);
    connect(a, "b", b);
    a.addPeer("b", moved.advertisedAddress());
    await()
        .atMost(SOON)
        .until(
            () -> {
              a.send(message("a", "b", 1));
              return !atMoved.isEmpty();
            });
    a.removePeer("b");
    a.send(message("a", "b", 2));
    assertThat(stat(a, "dropped")).isEqualTo(1);
    assertThat(atB).isEmpty();
    assertThat(atMoved).doesNotContain(message("a", "b", 2));
  }

  @Test
  void handlerThatThrowsDoesNotBreakTheStream() {
    NetworkTransport a = start("a");
    NetworkTransport b = start("b");
    List<Long> received = new CopyOnWriteArrayList<>();
    b.handle(
        m -> {
          if (m.getTerm() == 1) {
            throw new IllegalStateException("a bug in the handler");
          }
          received.add(m.getTerm());
        });
    connect(a, "b", b);
    a.send(message("a", "b", 1));
    a.send(message("a", "b", 2));
    await().atMost(SOON).until(() -> !received.isEmpty());
    assertThat(received).containsExactly(2L);
    assertThat(stat(b, "unhandled")).isEqualTo(1);
    assertThat(stat(a, "peer.b.connects")).isEqualTo(1);
  }

  @Test
  void messageToTheSenderItselfIsDeliveredAtOnce() {
    NetworkTransport a = start("a");
    a.send(message("a", "a", 1));
    assertThat(stat(a, "unhandled")).isEqualTo(1);
    List<Envelope> received = collect(a);
    a.send(message("a", "a", 2));
    assertThat(received).containsExactly(message("a", "a", 2));
  }

  @Test
  void closeDuringTrafficEndsAllThreads() throws InterruptedException {
    NetworkTransport a = start("closing-a");
    NetworkTransport b = start("closing-b");
    AtomicLong received = new AtomicLong();
    a.handle(m -> received.incrementAndGet());
    b.handle(m -> received.incrementAndGet());
    connect(a, "closing-b", b);
    connect(b, "closing-a", a);
    AtomicBoolean stop = new AtomicBoolean();
    List<Throwable> failures = new CopyOnWriteArrayList<>();
    List<Thread> senders = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      Thread sender =
          new Thread(
              () -> {
                while (!stop.get()) {
                  a.send(message("closing-a", "closing-b", 1, 1000));
                  b.send(message("closing-b", "closing-a", 1, 1000));
                }
              });
      sender.setUncaughtExceptionHandler((thread, e) -> failures.add(e));
      sender.start();
      senders.add(sender);
    }
    await().atMost(SOON).until(() -> received.get() > 1000);
    a.close();
    a.close();
    b.close();
    stop.set(true);
    for (Thread sender : senders) {
      sender.join();
    }
    assertThat(failures).isEmpty();
    assertThat(a.stats()).containsKey("sent");
    await()
        .atMost(SOON)
        .until(
            () ->
                Thread.getAllStackTraces().keySet().stream()
                    .noneMatch(thread -> thread.getName().contains("closing-")));
  }

  @Test
  void startFailsIfThePortIsInUse() {
    NetworkTransport a = start("a");
    NetworkTransport b = create(options("b").bind("127.0.0.1", a.port()).build());
    assertThatThrownBy(b::start).isInstanceOf(IOException.class);
    b.close();
    assertThatThrownBy(b::start).isInstanceOf(IllegalStateException.class);
  }
}
