package io.raftlessons.cluster.http;

import java.nio.channels.SocketChannel;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The clients that wait for the output of a handler, which may never end.
 *
 * <p>A client that has left looks like one that has closed only its sending half, and still reads.
 * So both may wait, but they give way first. Other clients may take three quarters of the
 * connections. That limit also removes clients that vanish without closing. Thread-safe.
 */
final class WaitingClients {
  /** The status for a client that has probably left. A 503 would count as a failure of the node. */
  private static final int CLIENT_CLOSED = 499;

  /** The time for which even a client whose input has ended may wait. */
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** The time for which every other client may wait. */
  private static final long SHORT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private record Client(SocketChannel socket, long since, Dismissal dismissal) {}

  private final LimitWarning warning =
      new LimitWarning(
          "more than {} clients wait for outputs, so those that have waited longest get status 503. Call long handlers with /send, or allow more connections: see 'max-connections'");

  private final LimitWarning endedWarning =
      new LimitWarning(
          "the {} connections or their memory run short, so waiting clients that have closed their side get status 499. Call long handlers with /send, or allow more connections: see 'max-connections'");

  private final boolean tls;

  /** The clients, in the order in which they began to wait. */
  private final Map<SocketChannel, Client> clients = new LinkedHashMap<>();

  WaitingClients(boolean tls) {
    this.tls = tls;
  }

  synchronized void add(SocketChannel socket, long now, Dismissal dismissal) {
    clients.put(socket, new Client(socket, now, dismissal));
  }

  synchronized void remove(SocketChannel socket) {
    clients.remove(socket);
  }

  synchronized int size() {
    return clients.size();
  }

  /**
   * Dismisses clients if too many wait.
   *
   * @param wanted how many clients whose input has ended should give way in any case
   */
  void makeRoom(long now, int maxConnections, int wanted) {
    int max = Math.max(1, maxConnections * 3 / 4);
    List<Client> all;
    synchronized (this) {
      if (clients.isEmpty() || (clients.size() <= max && wanted <= 0)) {
        return;
      }
      all = List.copyOf(clients.values());
    }
    Set<SocketChannel> ended = EndedInputs.among(all.stream().map(Client::socket).toList(), tls);
    int endedExcess = Math.max(wanted, all.size() - max);
    int otherExcess = all.size() - ended.size() - max;
    for (Client client : all) {
      boolean hasEnded = ended.contains(client.socket());
      long waited = now - client.since();
      if (hasEnded && endedExcess > 0 && waited >= GRACE_NANOS) {
        endedExcess--;
        endedWarning.log(maxConnections);
        dismiss(
            client,
            CLIENT_CLOSED,
            "the client has closed its side of the connection, and this node needs room for other clients");
      } else if (!hasEnded && otherExcess > 0 && waited >= SHORT_WAIT_NANOS) {
        otherExcess--;
        warning.log(max);
        dismiss(
            client,
            503,
            "more than " + max + " clients wait at this node, and this one has waited longest");
      }
    }
  }

  private void dismiss(Client client, int status, String reason) {
    synchronized (this) {
      clients.remove(client.socket(), client);
    }
    client.dismissal().dismiss(status, reason);
  }
}
