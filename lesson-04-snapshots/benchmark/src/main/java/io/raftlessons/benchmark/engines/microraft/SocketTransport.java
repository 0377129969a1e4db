package io.raftlessons.benchmark.engines.microraft;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.RaftMessage;
import io.microraft.transport.Transport;
import io.raftlessons.benchmark.replica.ReplicaConfig;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A transport for MicroRaft, which has none. Each direction between two replicas has a TCP
 * connection, a thread that writes and a thread that reads. The writer flushes when its queue is
 * empty.
 */
final class SocketTransport implements Transport {
  private static final Logger LOG = LoggerFactory.getLogger(SocketTransport.class);
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int QUEUED_MESSAGES = 4096;
  private static final int CONNECT_TIMEOUT_MILLIS = 1000;
  private static final int RECONNECT_PAUSE_MILLIS = 20;

  private final ReplicaConfig config;
  private final Map<RaftEndpoint, Link> links = new ConcurrentHashMap<>();

  SocketTransport(ReplicaConfig config) {
    this.config = config;
  }

  /** Starts to accept connections, and passes their messages to the receiver. */
  void listen(Consumer<RaftMessage> receiver) throws IOException {
    ServerSocket server = new ServerSocket();
    server.bind(config.socketAddress(config.id()));
    new Thread(() -> accept(server, receiver), "accept").start();
  }

  @Override
  public void send(RaftEndpoint target, RaftMessage message) {
    if (!link(target).queue.offer(message)) {
      LOG.warn("Dropped a message to {}, because the queue is full.", target);
    }
  }

  @Override
  public boolean isReachable(RaftEndpoint endpoint) {
    return link(endpoint).connected;
  }

  private Link link(RaftEndpoint target) {
    return links.computeIfAbsent(target, this::openLink);
  }

  private Link openLink(RaftEndpoint target) {
    Link link = new Link(Endpoint.idOf(target));
    new Thread(link::run, "write-" + link.peer).start();
    return link;
  }

  private static void accept(ServerSocket server, Consumer<RaftMessage> receiver) {
    try {
      while (true) {
        Socket socket = server.accept();
        new Thread(() -> read(socket, receiver), "read").start();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void read(Socket socket, Consumer<RaftMessage> receiver) {
    try (socket) {
      DataInputStream in =
          new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
      while (true) {
        receiver.accept(MessageCodec.read(in));
      }
    } catch (IOException e) {
      LOG.info("A connection from another replica has ended.", e);
    }
  }

  /** The connection to one other replica. */
  private final class Link {
    private final int peer;
    private final BlockingQueue<RaftMessage> queue = new ArrayBlockingQueue<>(QUEUED_MESSAGES);
    private volatile boolean connected;

    Link(int peer) {
      this.peer = peer;
    }

    void run() {
      try {
        while (true) {
          connectAndWrite();
          connected = false;
          queue.clear();
          Thread.sleep(RECONNECT_PAUSE_MILLIS);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    private void connectAndWrite() throws InterruptedException {
      try (Socket socket = new Socket()) {
        socket.setTcpNoDelay(true);
        socket.connect(config.socketAddress(peer), CONNECT_TIMEOUT_MILLIS);
        DataOutputStream out =
            new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES));
        connected = true;
        while (true) {
          MessageCodec.write(out, queue.take());
          if (queue.isEmpty()) {
            out.flush();
          }
        }
      } catch (IOException e) {
        LOG.info("Replica {} is not reachable.", peer, e);
      }
    }
  }
}
