package io.raftlessons.cluster.services.sim;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.services.invoker.ServiceClient;
import io.raftlessons.sim.SimRandom;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A stream between a server and a service. Messages arrive in order, some time after they were
 * sent. If the stream breaks, each side learns it at another time, or never.
 */
final class ServiceStream {
  private static final long MILLI = 1_000_000;

  private final SimulatedServices services;
  private final String server;
  private final String path;
  private final ServiceClient.Listener listener;
  private final SimRandom random;
  private final ServiceSession session;

  /** The arrival times of the latest message in each direction. */
  private long atService;

  private long atServer;

  /** What has arrived at the server, but was not read yet. */
  private final Deque<Runnable> unread = new ArrayDeque<>();

  /** Whether the server has not asked for the next part of the answer yet. */
  private boolean reading;

  /** The rest of the answer during a stall of the service; empty at other times. */
  private final Deque<Runnable> stalled = new ArrayDeque<>();

  private boolean broken;
  private boolean endedAtService;
  private boolean endedAtServer;

  ServiceStream(
      SimulatedServices services,
      String server,
      String uri,
      String path,
      ServiceClient.Listener listener,
      SimRandom random) {
    this.services = services;
    this.server = server;
    this.path = path;
    this.listener = listener;
    this.random = random;
    session = new ServiceSession(uri, path, new Answer(), random.split());
  }

  String server() {
    return server;
  }

  boolean isOver() {
    return endedAtService && (endedAtServer || broken);
  }

  /** Accepts the request, or refuses it with a status other than 200. */
  void accept(int status) {
    if (status != 200) {
      endedAtService = true;
    }
    toServer(() -> listener.started(status));
  }

  /** Ends the stream, because there is no connection to the service. */
  void refuse(long nanos, String reason) {
    endedAtService = true;
    services.world().after(nanos, () -> endAtServer(reason));
  }

  /** Loses everything that is sent from here on. */
  void cut() {
    if (broken) {
      return;
    }
    broken = true;
    String reason = random.chance(0.3) ? "" : "connection reset";
    long learnsLater = random.between(0, 50 * MILLI);
    long stopsLater = random.between(0, 300 * MILLI);
    if (random.chance(0.7)) {
      services.world().after(learnsLater, () -> endAtServer(reason));
    } else {
      services.count("stream that breaks without notice");
    }
    services.world().after(stopsLater, () -> endedAtService = true);
  }

  /** Ends the service's half at once, because its process has crashed. */
  void crash() {
    endedAtService = true;
    cut();
  }

  void endStall() {
    while (!stalled.isEmpty()) {
      toServer(stalled.remove());
    }
  }

  private void toService(Runnable arrival) {
    if (!broken && !services.breaks(this)) {
      atService = Math.max(atService, services.world().now() + services.delay(random));
      services
          .world()
          .after(
              atService - services.world().now(),
              () -> {
                if (!endedAtService) {
                  arrival.run();
                }
              });
    }
  }

  private void toServer(Runnable arrival) {
    if (!broken && !services.breaks(this)) {
      atServer = Math.max(atServer, services.world().now() + services.delay(random));
      services
          .world()
          .after(
              atServer - services.world().now(),
              () -> {
                unread.add(arrival);
                read();
              });
    }
  }

  private void read() {
    while (!reading && !endedAtServer && !unread.isEmpty()) {
      unread.remove().run();
    }
  }

  private void endAtServer(String reason) {
    if (!endedAtServer) {
      endedAtServer = true;
      listener.ended(reason);
    }
  }

  /** Returns the half that the server writes. */
  ServiceClient.Stream request() {
    return new Request();
  }

  private final class Request implements ServiceClient.Stream {
    @Override
    public void send(ByteString bytes) {
      toService(() -> session.received(bytes));
    }

    @Override
    public void endRequest() {
      toService(session::requestEnded);
    }

    @Override
    public void abort() {
      toService(() -> endedAtService = true);
      services.world().after(0, () -> endAtServer("aborted"));
    }
  }

  /** The half that the service writes. */
  private final class Answer implements ServiceSession.Process {
    @Override
    public void send(ByteString bytes) {
      if (services.isStalled(path)) {
        int sent = stalled.isEmpty() ? (int) random.between(1, bytes.size() - 1L) : 0;
        if (sent > 0) {
          toServer(() -> receive(bytes.substring(0, sent)));
        }
        stalled.add(() -> receive(bytes.substring(sent)));
        return;
      }
      int first = random.chance(0.2) ? random.nextInt(bytes.size()) : 0;
      if (first > 0) {
        toServer(() -> receive(bytes.substring(0, first)));
      }
      toServer(() -> receive(bytes.substring(first)));
    }

    private void receive(ByteString bytes) {
      reading = true;
      listener.received(
          bytes,
          () ->
              services
                  .world()
                  .after(
                      0,
                      () -> {
                        reading = false;
                        read();
                      }));
    }

    @Override
    public void end() {
      if (stalled.isEmpty()) {
        toServer(() -> endAtServer(""));
      } else {
        stalled.add(() -> endAtServer(""));
      }
      endedAtService = true;
    }

    @Override
    public void later(long nanos, Runnable task) {
      services
          .world()
          .after(
              nanos,
              () -> {
                if (!endedAtService) {
                  task.run();
                }
              });
    }

    @Override
    public long closureBegins(String invocation, int completion) {
      return services.closureBegins(invocation, completion, random);
    }

    @Override
    public void handlerFailed(String invocation) {
      services.handlerFailed(invocation);
    }

    @Override
    public ProgramFailures failures() {
      return services.failures();
    }

    @Override
    public RunLimits limits() {
      return services.limits();
    }

    @Override
    public long clockMillis() {
      return services.clockMillis();
    }

    @Override
    public String unique() {
      return services.unique();
    }

    @Override
    public void count(String what) {
      services.count(what);
    }
  }
}
