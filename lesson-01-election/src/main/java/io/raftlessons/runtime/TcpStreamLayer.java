package io.raftlessons.runtime;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries each stream on a socket of its own. */
final class TcpStreamLayer implements StreamLayer {
  private static final Logger LOG = LoggerFactory.getLogger(TcpStreamLayer.class);

  private final TcpOptions options;
  private final SelectorThread thread;

  /** The port that peers connect to; null before the start. */
  private volatile @Nullable TcpListener listener;

  TcpStreamLayer(TcpOptions options, SelectorThread thread) {
    this.options = options;
    this.thread = thread;
  }

  @Override
  public NetworkThread thread() {
    return thread;
  }

  @Override
  public String optionsName() {
    return TcpOptions.class.getSimpleName();
  }

  @Override
  public int listen(PeerService service) throws IOException {
    TcpListener bound = new TcpListener(options, thread, service);
    listener = bound;
    thread.post(bound::start);
    return bound.port();
  }

  @Override
  public Outgoing newStream() {
    return new TcpOutgoing(thread);
  }

  @Override
  public void stopListening(long seconds) throws InterruptedException {
    TcpListener listening = listener;
    if (listening == null) {
      return;
    }
    if (thread.isCurrent()) {
      listening.close();
      return;
    }
    CountDownLatch closed = new CountDownLatch(1);
    boolean posted =
        thread.post(
            () -> {
              listening.close();
              closed.countDown();
            });
    if (posted && !closed.await(seconds, TimeUnit.SECONDS)) {
      LOG.warn("the port of {} is still open, because its thread is busy", options.localId());
    }
  }
}
