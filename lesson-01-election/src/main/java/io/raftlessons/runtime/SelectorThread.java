package io.raftlessons.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channel;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread of a {@link TcpTransport}: an event loop that waits in a selector. */
final class SelectorThread extends NetworkThread {
  private static final Logger LOG = LoggerFactory.getLogger(SelectorThread.class);

  private final Selector selector;
  private final ThreadEventLoop loop;

  SelectorThread(String name, Consumer<Throwable> died) {
    super(name, died);
    try {
      selector = Selector.open();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    loop = new ThreadEventLoop(name, new Sockets());
    loop.whenClosed(this::end);
  }

  /**
   * Watches a channel. Call this method on the thread.
   *
   * @param handler runs whenever the channel is ready for one of the operations
   */
  SelectionKey register(SelectableChannel channel, int operations, Runnable handler)
      throws IOException {
    return channel.register(selector, operations, handler);
  }

  /**
   * Completes the close of channels, whose sockets stay open as long as the selector knows them.
   */
  void forgetClosedChannels() {
    try {
      selector.selectNow(key -> {}); // The next selection reports the other channels again.
    } catch (IOException e) {
      LOG.warn("closed sockets stay open until the thread of their selector ends", e);
    }
  }

  @Override
  boolean post(Runnable task) {
    return loop.offer(task);
  }

  @Override
  EventLoop.Timer schedule(long delayNanos, Runnable task) {
    return loop.schedule(delayNanos, task);
  }

  @Override
  boolean isCurrent() {
    return loop.inLoop();
  }

  @Override
  void shutDown(long waitSeconds) {
    loop.execute(loop::close);
    loop.awaitEnd(TimeUnit.SECONDS.toMillis(waitSeconds));
  }

  private void end() {
    try {
      if (selector.isOpen()) {
        selector.keys().forEach(key -> close(key.channel()));
        selector.close();
      }
    } catch (IOException e) {
      LOG.warn("cannot close a selector", e);
    } finally {
      hasEnded();
    }
  }

  /** Closes a channel. A failure is only logged, because the channel is of no use anyway. */
  static void close(Channel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      LOG.debug("cannot close a socket", e);
    }
  }

  private final class Sockets implements ThreadEventLoop.Waiter {
    /** The keys whose handlers have not run since the last selection. */
    private final Queue<SelectionKey> ready = new ArrayDeque<>();

    private final Consumer<SelectionKey> addReady = ready::add;

    @Override
    public void await(long nanos) {
      ready.clear();
      try {
        if (nanos <= 0) {
          selector.selectNow(addReady);
        } else {
          selector.select(addReady, TimeUnit.NANOSECONDS.toMillis(nanos - 1) + 1);
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e); // The thread ends, and the server reports that.
      }
    }

    @Override
    public void wake(Thread waiting) {
      selector.wakeup();
    }

    @Override
    public void runEvents(Consumer<Runnable> runner) {
      for (SelectionKey key = ready.poll(); key != null; key = ready.poll()) {
        if (key.isValid()) {
          runner.accept((Runnable) key.attachment());
        }
      }
    }
  }
}
