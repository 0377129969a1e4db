package io.raftlessons.benchmark.engines;

import static java.net.StandardSocketOptions.TCP_NODELAY;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.raftlessons.benchmark.replica.Engine;
import io.raftlessons.benchmark.replica.Register;
import io.raftlessons.benchmark.replica.ReplicaConfig;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * The least work that any replicated log must do, without Raft. Replica 0 is always the leader. It
 * sends a batch to both followers, syncs its own copy, and waits until replica 1 has synced too.
 * Each replica has one thread and plain sockets. There are no checksums, elections or snapshots.
 */
public final class LimitEngine implements Engine {
  private static final int LEADER = 0;
  private static final int QUORUM_FOLLOWER = 1;
  private static final int OTHER_FOLLOWER = 2;
  private static final int FILE_BYTES = 64 << 20;
  private static final int BATCH_BYTES = 8 << 20;
  private static final int PAGE_BYTES = 4096;
  private static final int CONNECT_ATTEMPTS = 300;
  private static final int CONNECT_PAUSE_MILLIS = 100;

  private record Call(byte[] command, CompletableFuture<Long> result) {}

  private final ReplicaConfig config;
  private final Register register;
  private final FileChannel file;
  private final BlockingQueue<Call> calls = new LinkedBlockingQueue<>();

  /** Commands on their way to the sockets and the file, each after its length. */
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(2 * BATCH_BYTES);

  /** The message of a follower: the number of commands that it has synced. */
  private final ByteBuffer acknowledgement = ByteBuffer.allocateDirect(Long.BYTES);

  /** Offset in the file of the next write, in bytes. It returns to 0 when the file is full. */
  private long position;

  private volatile boolean leader;

  private LimitEngine(ReplicaConfig config, Register register, FileChannel file) {
    this.config = config;
    this.register = register;
    this.file = file;
  }

  /** Starts a replica. */
  public static Engine start(ReplicaConfig config, Register register) throws IOException {
    // A sync is fastest if the blocks exist, because the file system then has no metadata to write.
    FileChannel file = FileChannel.open(config.directory().resolve("log"), CREATE, WRITE);
    for (long offset = 0; offset < FILE_BYTES; offset += PAGE_BYTES) {
      file.write(ByteBuffer.allocate(PAGE_BYTES), offset);
    }
    file.force(true);
    LimitEngine engine = new LimitEngine(config, register, file);
    new Thread(engine::run, "limit").start();
    return engine;
  }

  @Override
  public boolean isLeader() {
    return leader;
  }

  @Override
  public CompletableFuture<?> submit(byte[] command) {
    Call call = new Call(command, new CompletableFuture<>());
    calls.add(call);
    return call.result;
  }

  private void run() {
    try {
      if (config.id() == LEADER) {
        lead();
      } else {
        follow();
      }
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException("replica " + config.id() + " cannot continue", e);
    }
  }

  private void lead() throws IOException, InterruptedException {
    List<SocketChannel> followers = List.of(connect(QUORUM_FOLLOWER), connect(OTHER_FOLLOWER));
    leader = true;
    List<Call> batch = new ArrayList<>();
    long sent = 0;
    while (true) {
      // All commands of a load have the same size.
      batch.add(calls.take());
      calls.drainTo(batch, BATCH_BYTES / (Integer.BYTES + batch.get(0).command.length) - 1);
      buffer.clear();
      for (Call call : batch) {
        buffer.putInt(call.command.length).put(call.command);
      }
      buffer.flip();
      for (SocketChannel follower : followers) {
        send(follower, buffer.duplicate());
      }
      sync(buffer);
      sent += batch.size();
      awaitAcknowledgement(followers.get(0), sent);
      for (Call call : batch) {
        call.result.complete(register.apply(call.command));
      }
      batch.clear();
    }
  }

  private void awaitAcknowledgement(SocketChannel follower, long commands) throws IOException {
    do {
      acknowledgement.clear();
      while (acknowledgement.hasRemaining()) {
        if (follower.read(acknowledgement) < 0) {
          throw new EOFException("the follower has closed the connection");
        }
      }
    } while (acknowledgement.getLong(0) < commands);
  }

  private void follow() throws IOException {
    try (ServerSocketChannel server =
            ServerSocketChannel.open().bind(config.socketAddress(config.id()));
        SocketChannel socket = server.accept().setOption(TCP_NODELAY, true)) {
      long applied = 0;
      while (socket.read(buffer) >= 0) {
        buffer.flip();
        while (buffer.remaining() >= Integer.BYTES
            && buffer.remaining() >= Integer.BYTES + buffer.getInt(buffer.position())) {
          byte[] command = new byte[buffer.getInt()];
          buffer.get(command);
          applied = register.apply(command);
        }
        if (buffer.position() > 0) {
          sync(buffer.duplicate().flip());
          if (config.id() == QUORUM_FOLLOWER) {
            send(socket, acknowledgement.clear().putLong(applied).flip());
          }
        }
        buffer.compact();
      }
    }
  }

  private void sync(ByteBuffer bytes) throws IOException {
    if (position + bytes.remaining() > FILE_BYTES) {
      position = 0;
    }
    while (bytes.hasRemaining()) {
      position += file.write(bytes, position);
    }
    file.force(false);
  }

  private static void send(SocketChannel socket, ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      socket.write(bytes);
    }
  }

  private SocketChannel connect(int follower) throws IOException, InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return SocketChannel.open(config.socketAddress(follower)).setOption(TCP_NODELAY, true);
      } catch (ConnectException notListeningYet) {
        if (attempt == CONNECT_ATTEMPTS) {
          throw notListeningYet;
        }
        Thread.sleep(CONNECT_PAUSE_MILLIS);
      }
    }
  }
}
