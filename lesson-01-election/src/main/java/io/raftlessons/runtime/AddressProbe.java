package io.raftlessons.runtime;

import io.raftlessons.wire.FrameAck;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out which process answers at an address: opens a stream, reads the first answer, and closes
 * the stream. Everything but {@link #start} runs on the network thread.
 */
final class AddressProbe {
  private final StreamLayer layer;
  private final Address target;
  private final StreamHeader hello;
  private final CompletableFuture<Optional<PeerIdentity>> result = new CompletableFuture<>();

  /** One attempt for each IP address of the target's host, until that attempt fails. */
  private final List<Attempt> attempts = new ArrayList<>();

  AddressProbe(StreamLayer layer, Address target, StreamHeader hello) {
    this.layer = layer;
    this.target = target;
    this.hello = hello;
  }

  /** Begins to connect, and returns the process that answers, which may be the caller itself. */
  CompletableFuture<Optional<PeerIdentity>> start(HostResolver resolver, Duration limit) {
    NetworkThread thread = layer.thread();
    thread.post(() -> thread.schedule(limit.toNanos(), () -> finish(Optional.empty())));
    var unused =
        resolver
            .resolve(target.host())
            .whenCompleteAsync(
                (hosts, unknown) -> {
                  if (unknown == null) {
                    connect(hosts);
                  } else {
                    finish(Optional.empty());
                  }
                },
                thread::post);
    return result;
  }

  private void connect(InetAddress[] hosts) {
    for (InetAddress host : hosts) {
      attempts.add(new Attempt(host));
    }
    for (Attempt attempt : List.copyOf(attempts)) {
      if (!result.isDone()) {
        attempt.open();
      }
    }
  }

  private void finish(Optional<PeerIdentity> identity) {
    if (result.complete(identity)) {
      List.copyOf(attempts).forEach(Attempt::close);
    }
  }

  private final class Attempt implements StreamLayer.Listener {
    private final StreamLayer.Outgoing stream = layer.newStream();
    private final InetAddress host;

    /** The number of the process that has answered; 0 until it names one. */
    private long process;

    Attempt(InetAddress host) {
      this.host = host;
    }

    void open() {
      try {
        stream.open(target, host, hello, this);
      } catch (RuntimeException e) {
        ended(StreamEnd.unavailable(e.toString()));
      }
    }

    void close() {
      if (attempts.remove(this)) {
        stream.close("the probe has ended");
      }
    }

    @Override
    public void identified(long number, long content) {
      process = number;
    }

    @Override
    public void alive(FrameAck ack) {
      finish(Optional.of(new PeerIdentity(process, ack.getStorage())));
    }

    @Override
    public void ready() {}

    @Override
    public void ended(StreamEnd end) {
      // Only a process with the wanted id names its number in a refusal, or has the caller's id.
      if (process != 0 || end.isSameId(hello.from())) {
        finish(Optional.of(new PeerIdentity(process, 0)));
      } else if (end.equals(StreamEnd.ownCall(hello.from()))) {
        finish(Optional.of(new PeerIdentity(hello.process(), 0)));
      }
      close();
      if (attempts.isEmpty()) {
        finish(Optional.empty());
      }
    }
  }
}
