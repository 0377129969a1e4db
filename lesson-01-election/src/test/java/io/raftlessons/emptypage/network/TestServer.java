package io.raftlessons.emptypage.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.lesson1.PlainRaft;
import io.raftlessons.runtime.FreePorts;
import io.raftlessons.wire.plain.Wire.Packet;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Our election of lesson 1 on a real network, with a thread of its own and without a disk. */
public final class TestServer implements RaftServer.Outside, AutoCloseable {
  private final Queue<Packet> inbox = new ArrayBlockingQueue<>(1000);
  private final ScheduledExecutorService owner = Executors.newSingleThreadScheduledExecutor();
  private final int me;
  private final Network network;
  private final RaftServer raft;
  private final Future<?> steps;
  private volatile boolean leader;

  /** Returns free addresses on loopback. */
  public static List<InetSocketAddress> addresses(int count) {
    return Stream.generate(
            () -> new InetSocketAddress(InetAddress.getLoopbackAddress(), FreePorts.next()))
        .limit(count)
        .toList();
  }

  public TestServer(int me, List<InetSocketAddress> servers, Network.Factory factory)
      throws IOException {
    this.me = me;
    raft = new PlainRaft(me, servers.size(), new Saved(0, RaftServer.NOBODY, List.of()), this);
    network = factory.open(me, servers, inbox::offer); // a full inbox drops the packet
    steps = owner.scheduleWithFixedDelay(this::step, 0, 10, TimeUnit.MILLISECONDS);
  }

  private void step() {
    while (!inbox.isEmpty()) {
      Packet packet = inbox.remove();
      Packets.toMessage(packet).ifPresent(message -> raft.receive(packet.getFrom(), message));
    }
    raft.tick();
    leader = raft.isLeader();
  }

  /** Returns whether this server runs and leads. Fails if an exception has ended its thread. */
  public boolean isLeader() {
    if (steps.isDone() && !owner.isShutdown()) {
      assertThat(steps).as("the thread of server " + me).succeedsWithin(Duration.ZERO);
    }
    return leader && !owner.isShutdown();
  }

  @Override
  public void send(int to, Message message) {
    network.send(to, Packets.toPacket(me, message));
  }

  @Override
  public void save(Saved state) {} // this server never restarts

  @Override
  public void apply(int index, Entry entry) {}

  @Override
  public int random(int bound) {
    return ThreadLocalRandom.current().nextInt(bound);
  }

  /** Stops this server. A second call does nothing. */
  @Override
  public void close() {
    if (!owner.isShutdown()) {
      owner.shutdownNow();
      network.close();
    }
  }
}
