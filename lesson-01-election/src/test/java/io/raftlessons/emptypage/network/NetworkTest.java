package io.raftlessons.emptypage.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.raftlessons.course.lab.OwnClassTests;
import io.raftlessons.course.steps.InStep;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.runtime.FreePorts;
import io.raftlessons.wire.plain.PeerGrpc;
import io.raftlessons.wire.plain.Wire.Packet;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Tests a network with real gRPC on loopback: ours in the build, and yours in ./lab network. */
@Tag("slow")
@Tag("release")
@TestMethodOrder(OrderAnnotation.class)
class NetworkTest {
  /** Leaves time for a busy machine. A test that passes does not wait this long. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final Packet VOTE = vote(1);

  private final List<InetSocketAddress> addresses = TestServer.addresses(3);
  private final List<Network> opened = new ArrayList<>();

  /** The packets that have arrived at server 1. */
  private final Queue<Packet> inbox = new ConcurrentLinkedQueue<>();

  @Test
  @Order(1)
  @InStep(
      number = 1,
      check = "A gRPC client delivers a packet to your server.",
      expected = "The inbox gets the packet once, and the client gets a receipt.")
  void callReachesTheInboxAndGetsAReceipt() throws IOException {
    open(1);
    Throwable failure = failureOfCall(VOTE);
    assertThat(failure)
        .withFailMessage(
            "A call gets no receipt, so its sender takes this server for dead (rule 1): %s",
            failure)
        .isNull();
    eventually(
        "The inbox gets no packet, so Raft hears nothing (rule 1).", () -> inbox.contains(VOTE));
    assertThat(inbox)
        .withFailMessage("The inbox gets a packet twice, so a command may run twice (rule 1).")
        .hasSize(1);
  }

  @Test
  @Order(2)
  @InStep(
      number = 1,
      check = "A gRPC client delivers a packet of almost 8 MiB to your server.",
      expected = "The client gets a receipt.")
  void serverAcceptsALargePacket() throws IOException {
    open(1);
    assertThat(failureOfCall(largePacket()))
        .withFailMessage(
            "The call fails, so a follower that is far behind never catches up (rule 2).")
        .isNull();
  }

  @Test
  @Order(3)
  @InStep(
      number = 1,
      check = "A client connects to your port on another address of this machine.",
      expected = "The connection is refused.")
  void serverListensOnlyOnItsOwnAddress() throws IOException {
    open(0);
    var otherLoopback = new InetSocketAddress("127.0.0.2", addresses.get(0).getPort());
    try (Socket socket = new Socket()) {
      assertThat(catchThrowable(() -> socket.connect(otherLoopback, 1_000)))
          .withFailMessage("The server ignores its address, so other machines reach it (rule 3).")
          .isNotNull();
    }
  }

  @Test
  @Order(4)
  @InStep(
      number = 1,
      check = "A second network starts on the same address.",
      expected = "Its constructor throws an IOException.")
  void takenPortIsReported() throws IOException {
    open(0);
    assertThat(catchThrowable(() -> open(0)))
        .withFailMessage(
            "A taken port causes no IOException, so the server runs but hears nothing (rule 3).")
        .isInstanceOf(IOException.class);
  }

  @Test
  @Order(5)
  @InStep(
      number = 1,
      check = "Your network starts, and is closed.",
      expected = "Its port becomes free.")
  void closeFreesThePort() throws IOException {
    open(0);
    opened.remove(0).close();
    eventually(
        "The port stays taken after close, so the server cannot restart (rule 3).",
        () -> FreePorts.isFree(addresses.get(0).getPort()));
  }

  @Test
  @Order(6)
  @InStep(
      number = 2,
      check = "Server 0 keeps sending packets to server 1.",
      expected = "A packet reaches the inbox of server 1.")
  void sentPacketArrives() throws IOException {
    Network sender = open(0);
    open(1);
    sendUntil(
        sender,
        "No packet arrives, so no election can succeed.\n"
            + "Does send call the server 'to', on a channel with usePlaintext() (rule 4)?",
        () -> !inbox.isEmpty());
  }

  @Test
  @Order(7)
  @InStep(
      number = 2,
      check = "Server 1 sends one packet to server 0, and another one to server 2.",
      expected = "Each server gets only its own packet.")
  void packetReachesOnlyItsReceiver() throws IOException {
    try (RecordingPeer first = new RecordingPeer(addresses.get(0), Status.OK);
        RecordingPeer last = new RecordingPeer(addresses.get(2), Status.OK)) {
      Network sender = open(1);
      Packet forFirst = Packets.toPacket(1, new RequestVote(1, 0, 0));
      Packet forLast = Packets.toPacket(1, new RequestVote(2, 0, 0));
      eventually(
          "Server 1 does not reach both server 0 and server 2, so one is cut off (rule 4).",
          () -> {
            sender.send(0, forFirst);
            sender.send(2, forLast);
            return first.packets.contains(forFirst) && last.packets.contains(forLast);
          });
      String harm = "A packet reaches the wrong server, which may count another's vote (rule 4).";
      assertThat(first.packets).withFailMessage(harm).containsOnly(forFirst);
      assertThat(last.packets).withFailMessage(harm).containsOnly(forLast);
    }
  }

  @Test
  @Order(8)
  @InStep(
      number = 2,
      check = "Server 0 sends a packet of almost 8 MiB to server 1.",
      expected = "The whole packet arrives.")
  void largePacketArrivesWhole() throws IOException {
    Network sender = open(0);
    open(1);
    sendUntil(sender, "No packet arrives, so no election can succeed.", () -> !inbox.isEmpty());
    Packet large = largePacket();
    eventually(
        "A packet of 8 MiB is lost, so a follower that is far behind never catches up (rule 2).",
        Duration.ofSeconds(1),
        () -> {
          sender.send(1, large);
          return inbox.contains(large);
        });
  }

  @Test
  @Order(9)
  @InStep(
      number = 2,
      check = "Server 0 sends 20 packets to server 1.",
      expected = "The packets share a connection.")
  void packetsShareAConnection() throws IOException {
    try (RecordingPeer peer = new RecordingPeer(addresses.get(1), Status.OK)) {
      sendSeveral(open(0), peer);
      assertThat(peer.connections)
          .withFailMessage(
              "Packets open new connections, so the machine runs out of ports (rule 4).")
          .hasValueLessThan(10);
    }
  }

  @Test
  @Order(10)
  @InStep(
      number = 2,
      check = "Server 0 sends packets to server 1, and is closed.",
      expected = "Its connections end.")
  void closeEndsTheConnections() throws IOException {
    try (RecordingPeer peer = new RecordingPeer(addresses.get(1), Status.OK)) {
      sendSeveral(open(0), peer);
      opened.remove(0).close();
      eventually(
          "A channel stays open after close, so each stopped network leaks sockets (rule 4).",
          () -> peer.closedConnections.get() >= peer.connections.get());
    }
  }

  @Test
  @Order(11)
  @InStep(
      number = 2,
      check = "Server 0 sends to a server that does not run, and then to server 1.",
      expected = "send returns at once, and server 1 gets its packets.")
  void deadServerDoesNotStopTheSender() throws IOException {
    Network sender = open(0);
    open(1);
    assertThatCode(() -> sender.send(2, VOTE))
        .withFailMessage("send throws for a dead server, so one crash stops two servers (rule 5).")
        .doesNotThrowAnyException();
    eventually("send waits for a dead server, so Raft stops too (rule 5).", () -> flood(sender));
    sendUntil(sender, "Heartbeats wait behind a dead server (rule 5).", () -> !inbox.isEmpty());
  }

  @Test
  @Order(12)
  @InStep(
      number = 2,
      check = "Server 0 sends to a server that never answers, and then to server 1.",
      expected = "send returns at once, and server 1 gets its packets.")
  void frozenServerDoesNotBlockTheOthers() throws IOException {
    Network sender = open(0);
    open(1);
    try (ServerSocket frozen = new ServerSocket()) {
      frozen.bind(addresses.get(2)); // takes connections, but never answers
      eventually(
          "send waits for a frozen server, so Raft stops too (rule 5).", () -> flood(sender));
      sendUntil(sender, "Heartbeats wait behind a frozen server (rule 5).", () -> !inbox.isEmpty());
    }
  }

  @Test
  @Order(13)
  @InStep(
      number = 3,
      check = "Server 0 keeps sending packets to a server that records their deadlines.",
      expected = "Each call has a new deadline of a few seconds.")
  void eachCallHasADeadlineOfItsOwn() throws IOException {
    try (RecordingPeer peer = new RecordingPeer(addresses.get(1), Status.OK)) {
      Network sender = open(0);
      sendSeveral(sender, peer);
      assertThat(peer.deadlines)
          .withFailMessage(
              "Without a deadline of a few seconds, calls to a frozen server fill the memory (rule 6).")
          .isNotEmpty()
          .allMatch(deadline -> deadline.timeRemaining(TimeUnit.SECONDS) < 10);
      Deadline later = peer.deadlines.get(0).offset(2, TimeUnit.SECONDS);
      sendUntil(
          sender,
          "All calls share one deadline, after which every packet is lost (rule 6).",
          () -> peer.deadlines.stream().anyMatch(later::isBefore));
    }
  }

  @Test
  @Order(14)
  @InStep(
      number = 3,
      check = "Server 1 receives each packet, but answers with an error.",
      expected = "No packet arrives twice.")
  void failedCallIsNotRepeated() throws IOException {
    try (RecordingPeer peer = new RecordingPeer(addresses.get(1), Status.UNAVAILABLE)) {
      sendSeveral(open(0), peer);
      assertThat(peer.packets)
          .withFailMessage(
              "A failed call is repeated, so a client's command may run twice (rule 7).")
          .doesNotHaveDuplicates();
    }
  }

  @Test
  @Order(15)
  @InStep(
      number = 3,
      check = "Server 0 keeps sending packets while server 1 is down. Then server 1 starts.",
      expected = "Server 0 tries to connect without long pauses, and reaches server 1.")
  void restartedServerIsReachedWithoutBackoff() throws IOException {
    Network sender = open(0);
    try (ServerSocketChannel down = ServerSocketChannel.open().bind(addresses.get(1))) {
      down.configureBlocking(false);
      AtomicInteger attempts = new AtomicInteger();
      // With gRPC's backoff, seven attempts to connect take more than 20 seconds.
      sendUntil(
          sender,
          "Reconnecting is slow, so a restarted server hears no heartbeat and deposes the leader (rule 8).",
          () -> {
            try (SocketChannel attempt = down.accept()) {
              return attempt != null && attempts.incrementAndGet() >= 7;
            }
          });
    }
    open(1);
    sendUntil(sender, "A restarted server stays cut off (rule 8).", () -> !inbox.isEmpty());
  }

  @AfterEach
  void closeNetworks() {
    opened.forEach(Network::close);
  }

  private Network open(int me) throws IOException {
    Consumer<Packet> receiver = me == 1 ? inbox::add : packet -> {};
    Network network =
        OwnClassTests.create(Network.class, PlainNetwork.class, me, addresses, receiver);
    opened.add(network);
    return network;
  }

  /** Calls server 1 without the network's send. Returns null if the call gets a receipt. */
  private Throwable failureOfCall(Packet packet) {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(addresses.get(1)).usePlaintext().build();
    Throwable failure =
        catchThrowable(
            () -> PeerGrpc.newBlockingStub(channel).withDeadlineAfter(TIMEOUT).deliver(packet));
    channel.shutdownNow();
    return failure;
  }

  private static Packet largePacket() {
    ByteString content = ByteString.copyFrom(new byte[Network.MAX_PACKET_BYTES - 100]);
    return Packet.newBuilder().setOther(content).build();
  }

  private static Packet vote(int term) {
    return Packets.toPacket(0, new RequestVote(term, 0, 0));
  }

  /** Sends many packets to server 2, and returns true when the last call of send has returned. */
  private static boolean flood(Network sender) {
    for (int i = 0; i < 300; i++) {
      sender.send(2, VOTE);
    }
    return true;
  }

  private static void sendSeveral(Network sender, RecordingPeer peer) {
    sendUntil(
        sender,
        "Packets do not arrive, so no election can succeed.",
        () -> peer.packets.size() >= 20);
  }

  /** Keeps sending different packets to server 1, because a network may lose any single packet. */
  private static void sendUntil(Network sender, String harm, Callable<Boolean> condition) {
    AtomicInteger term = new AtomicInteger();
    eventually(
        harm,
        () -> {
          sender.send(1, vote(term.incrementAndGet()));
          return condition.call();
        });
  }

  private static void eventually(String harm, Callable<Boolean> condition) {
    eventually(harm, Duration.ofMillis(20), condition);
  }

  private static void eventually(String harm, Duration pause, Callable<Boolean> condition) {
    try {
      await()
          .dontCatchUncaughtExceptions()
          .atMost(TIMEOUT)
          .pollDelay(Duration.ZERO)
          .pollInterval(pause)
          .until(condition);
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(harm, e);
    }
  }
}
