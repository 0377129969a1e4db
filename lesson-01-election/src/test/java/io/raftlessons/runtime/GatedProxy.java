package io.raftlessons.runtime;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.IntSupplier;

/**
 * Forwards connections to a local port. Each connection carries a limited number of bytes towards
 * that port, and then stalls until the test allows more. So a test decides how thin a link is.
 */
final class GatedProxy implements AutoCloseable {
  private static final int BUFFER_BYTES = 4 << 10;

  private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();

  /** The bytes that each connection may still carry, in the order of their opening. */
  private final List<Semaphore> allowances = new CopyOnWriteArrayList<>();

  private volatile int maxPacketBytes = Integer.MAX_VALUE;

  GatedProxy(int targetPort, int bytesPerConnection) throws IOException {
    run(
        () -> {
          while (true) {
            Socket client = server.accept();
            Socket target = new Socket(server.getInetAddress(), targetPort);
            sockets.addAll(List.of(client, target));
            Semaphore allowance = new Semaphore(bytesPerConnection);
            allowances.add(allowance);
            run(() -> copy(client, target, allowance, () -> maxPacketBytes));
            run(() -> copy(target, client, new Semaphore(Integer.MAX_VALUE), () -> BUFFER_BYTES));
          }
        });
  }

  String address() {
    return "127.0.0.1:" + server.getLocalPort();
  }

  /** Lets each open connection carry more bytes. */
  void allow(int bytes) {
    allowances.forEach(allowance -> allowance.release(bytes));
  }

  /**
   * Lets a connection carry no further byte towards the port once more than this number arrive at
   * once. TCP behaves like that in a network that loses large packets.
   */
  void losePacketsAbove(int bytes) {
    maxPacketBytes = bytes;
  }

  /** Breaks the connection that was opened first. */
  void breakOldest() throws IOException {
    sockets.get(1).close();
  }

  /** Breaks the connection that was opened last. */
  void breakNewest() throws IOException {
    sockets.get(sockets.size() - 1).close();
  }

  /** Runs a task until it ends, which it normally does with the exception of a closed socket. */
  private void run(Callable<Void> task) {
    var unused = threads.submit(task);
  }

  private static Void copy(Socket from, Socket to, Semaphore allowance, IntSupplier maxBytes)
      throws IOException, InterruptedException {
    try (from;
        to) {
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
        if (count > maxBytes.getAsInt()) {
          from.getInputStream().transferTo(OutputStream.nullOutputStream());
          break;
        }
        write(to, buffer, count, allowance);
      }
    }
    return null;
  }

  /** Writes each byte as soon as it is allowed. */
  private static void write(Socket to, byte[] bytes, int count, Semaphore allowance)
      throws IOException, InterruptedException {
    for (int written = 0; written < count; ) {
      int next = Math.min(count - written, Math.max(1, allowance.availablePermits()));
      allowance.acquire(next);
      to.getOutputStream().write(bytes, written, next);
      written += next;
    }
  }

  @Override
  public void close() throws IOException {
    server.close();
    threads.shutdownNow();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
