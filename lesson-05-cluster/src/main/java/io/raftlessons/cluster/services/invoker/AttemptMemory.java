package io.raftlessons.cluster.services.invoker;

import io.raftlessons.runtime.EventLoop;
import java.util.function.BooleanSupplier;

/**
 * Counts the bytes of the messages that one attempt has read and that are not applied yet, and asks
 * the {@link AttemptQueue} for more.
 *
 * <p>An attempt reserves the whole rest of a long message, because the journals would otherwise
 * fill with the beginnings of many messages. The reservation is a lease. If the service does not
 * send the bytes in time, the attempt appends what it has, and then holds nothing.
 */
final class AttemptMemory {
  /** How long bytes that have not arrived stay reserved, unless the log is the bottleneck. */
  private static final long LEASE_NANOS = 1_000_000_000;

  private final EventLoop loop;
  private final AttemptQueue.Ticket ticket;
  private final BooleanSupplier flush;

  /** The bytes that were received and that the state machine has not applied yet. */
  private long unappliedBytes;

  /** The reserved bytes that have not arrived; negative if more than those have arrived. */
  private long credit;

  /** The credit of the latest request; 0 if there was none. */
  private long leasedBytes;

  /** The most credit to ask for. It is low for the rest of a message whose lease has expired. */
  private long maxCredit = Integer.MAX_VALUE;

  /** The bytes by which the window of the stream is wider than usual. */
  private long windowBytes;

  /** The bytes of long results that the service has not read yet. */
  private long unreadBytes;

  private EventLoop.Timer lease = () -> {};

  /**
   * @param flush appends all received bytes and returns true, or returns false if the attempt does
   *     not read because it waits for the log
   */
  AttemptMemory(EventLoop loop, AttemptQueue.Ticket ticket, BooleanSupplier flush) {
    this.loop = loop;
    this.ticket = ticket;
    this.flush = flush;
  }

  /** Begins the lease of the bytes that the queue has reserved at the start, if there are any. */
  void started() {
    credit = ticket.messageBytes();
    renewLease();
  }

  /** Counts long results until the returned task runs. Any thread may run that task. */
  Runnable sending(int bytes) {
    countUnread(bytes);
    return () -> loop.execute(() -> countUnread(-bytes));
  }

  private void countUnread(int bytes) {
    unreadBytes += bytes;
    ticket.holdResults(unreadBytes);
  }

  void received(int bytes) {
    unappliedBytes += bytes;
    credit -= bytes;
    returnWindow(Math.min(bytes, windowBytes));
  }

  void applied(int bytes) {
    unappliedBytes -= bytes;
    freeUnused();
  }

  /**
   * Returns whether the attempt may read on. Otherwise the attempt waits in the queue.
   *
   * @param awaited the bytes of the current message that have not arrived
   * @param admitted runs when the wait is over
   */
  boolean reserve(int awaited, Runnable admitted) {
    if (awaited == 0) {
      maxCredit = Integer.MAX_VALUE;
    }
    if (ticket.isSmall(unappliedBytes + awaited)) {
      if (ticket.isWaiting()) {
        credit = 0;
        ticket.stopWaiting();
      }
      return true;
    }
    long needed = Math.min(awaited, maxCredit);
    if (!ticket.isWaiting() && credit < (needed < awaited ? 1 : needed)) {
      credit = needed;
      leasedBytes = needed;
      maxCredit = Math.min(2 * maxCredit, Integer.MAX_VALUE);
      ticket.requestMessages(
          unappliedBytes + needed,
          () -> {
            renewLease();
            admitted.run();
          });
      freeUnused();
      renewLease();
    }
    return !ticket.isWaiting();
  }

  /** Returns by how many bytes the window must grow for a distant service to send at full speed. */
  int widenWindow(int awaited) {
    long wanted = Math.min(Math.min(awaited, maxCredit), ticket.widestWindow());
    if (wanted <= ServiceClient.WINDOW_BYTES / 2 || windowBytes >= wanted / 2) {
      return 0;
    }
    long taken = ticket.takeWindow(wanted - windowBytes);
    windowBytes += taken;
    return (int) taken;
  }

  private void returnWindow(long bytes) {
    windowBytes -= bytes;
    ticket.returnWindow(bytes);
  }

  private void freeUnused() {
    ticket.keepMessages(unappliedBytes + (ticket.isWaiting() ? 0 : Math.max(0, credit)));
  }

  private void renewLease() {
    lease.cancel();
    if (ticket.messageBytes() > 0) {
      lease = loop.schedule(LEASE_NANOS, this::leaseExpired);
    }
  }

  private void leaseExpired() {
    if (ticket.messageBytes() > 0 && flush.getAsBoolean() && !ticket.isWaiting() && credit > 0) {
      if (leasedBytes > 0) {
        // A slow service would otherwise reserve all memory again with its next byte.
        maxCredit = Math.max(ServiceClient.WINDOW_BYTES, leasedBytes - credit);
      }
      credit = 0;
      ticket.expectLess();
      freeUnused();
    }
    renewLease();
  }

  /** Frees everything, because the attempt has ended. */
  void close() {
    ticket.close();
    closeExceptSlot();
  }

  /** Frees the memory for messages. The next attempt takes over the ticket with its slot. */
  void closeExceptSlot() {
    lease.cancel();
    returnWindow(windowBytes);
    ticket.keepMessages(0);
  }

  /**
   * Frees the slot at once, and the memory after one more lease. If the journals have refused this
   * attempt's messages, the next attempts would only lose the results of their closures, too.
   */
  void closeAfterRefusal() {
    lease.cancel();
    ticket.close();
    loop.schedule(LEASE_NANOS, this::close);
  }
}
