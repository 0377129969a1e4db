package io.raftlessons.cluster.services.invoker;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.group.CallException.Outcome;
import io.raftlessons.cluster.services.AttemptStart;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.FrameDecoder;
import io.raftlessons.cluster.services.protocol.FrameDecoder.Piece;
import io.raftlessons.cluster.services.protocol.FrameTooLongException;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.wire.AttemptFailed;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.cluster.services.wire.Told;
import io.raftlessons.runtime.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to run an invocation: a stream to the service. Everything that the service says is
 * appended to the log, and takes effect and is answered only when the log has it.
 *
 * <p>All methods must be called on the invoker's loop, except those of the listener.
 */
final class Attempt {
  private static final Logger LOG = LoggerFactory.getLogger(Attempt.class);

  /** The code of the terminal error if a message is too long: Content Too Large. */
  private static final int TOO_LONG = 413;

  /**
   * How long the invoker counts on the slot of an attempt that it has asked to suspend. The attempt
   * does not fail if the service takes longer.
   */
  private static final long SUSPENDS_WITHIN_NANOS = 1_000_000_000;

  /** The pause before a refused command, which is certainly not in the log, is appended again. */
  private static final long AGAIN_NANOS = 50_000_000;

  /**
   * How long an attempt keeps its memory after the state machine has refused its messages. If the
   * journals are full, the next attempts would only lose the results of their closures, too.
   */
  private static final long REFUSED_NANOS = 1_000_000_000;

  private final EventLoop loop;
  private final AttemptStart start;
  private final long number;
  private final AttemptOptions options;
  private final Function<ServiceCommand.Builder, CompletableFuture<ServiceReply>> append;
  private final Runnable accepted;
  private final Consumer<Attempt> over;
  private final FrameDecoder decoder;
  private final ServiceClient.Stream stream;
  private final AttemptMemory.Account memory;

  /** The bytes that were received and that the state machine has not applied yet. */
  private long unappliedBytes;

  /** The bytes that may arrive without a new reservation; negative if more have arrived. */
  private long credit;

  private EventLoop.Timer memoryTimer = () -> {};

  /** Journal entries that the service has been sent. */
  private int knownEntries;

  /** Messages that are not appended yet, in the order in which they arrived. */
  private ByteString collected = ByteString.EMPTY;

  /** Why the attempt has failed; null if it has not, or if the reason is appended already. */
  private ServiceCommand.@Nullable Builder failure;

  private EventLoop.@Nullable Timer flush;
  private EventLoop.@Nullable Timer timeout;
  private final EventLoop.Timer hint;

  /** Whether this attempt has appended a command that is not applied yet. */
  private boolean appending;

  /** When the last message was sent or received, by the clock of the loop. */
  private long lastMessage;

  /** The number of closures that the service has announced and whose results it has not sent. */
  private int openClosures;

  /** Whether the service must suspend as soon as it runs no closure. */
  private boolean draining;

  /** Journal entries that a drain keeps from the service; empty if there is no drain. */
  private ByteString withheld = ByteString.EMPTY;

  /** The size of the journal with the {@link #withheld} entries. */
  private int entriesWithWithheld;

  private boolean aborted;
  private boolean lost;

  /** Whether the state machine has refused messages of this attempt. */
  private boolean refused;

  private Runnable readMore = () -> {};
  private boolean answered;
  private boolean requestEnded;

  /** When the service was asked to suspend, by the clock of the loop. */
  private long askedAt;

  /** Whether the service has sent Suspension, Error or End, or the attempt was given up. */
  private boolean finished;

  private boolean reported;
  private boolean streamEnded;

  /**
   * Opens the stream and sends the journal.
   *
   * @param memory holds the reservation for the replay; this attempt releases it
   * @param append appends a command as the leader
   * @param accepted is called when the service has answered with status 200
   * @param over is called once, when the attempt has ended and all its commands are applied
   */
  Attempt(
      EventLoop loop,
      ServiceClient client,
      AttemptStart start,
      long number,
      AttemptOptions options,
      AttemptMemory.Account memory,
      Function<ServiceCommand.Builder, CompletableFuture<ServiceReply>> append,
      Runnable accepted,
      Consumer<Attempt> over) {
    this.loop = loop;
    this.start = start.withoutFrames();
    this.number = number;
    this.options = options;
    this.append = append;
    this.accepted = accepted;
    this.over = over;
    this.memory = memory;
    decoder = new FrameDecoder(options.longestMessage(), ByteString.EMPTY);
    knownEntries = start.journalSize();
    openClosures = closuresWithoutResult(start);
    stream = client.open(start.deployment(), start.path(), start.id(), new PostedListener());
    stream.send(start.frames());
    if (start.deployment().getRequestResponse()) {
      endRequest();
    }
    hint = loop.schedule(options.silence().toNanos(), this::hint);
    keepMemory();
    active();
  }

  /** Returns how many closures the service runs again without announcing them again. */
  private static int closuresWithoutResult(AttemptStart start) {
    int open = 0;
    try {
      for (Piece entry : new FrameDecoder().take(start.frames(), Integer.MAX_VALUE)) {
        if (entry.type() == MessageType.RUN) {
          open++;
        } else if (entry.type() == MessageType.completionOf(MessageType.RUN)) {
          open--;
        }
      }
    } catch (FrameTooLongException e) {
      // The Start message holds the whole state of an object, so it may be longer than any entry.
      LOG.debug("cannot count the closures of {}", start.id(), e);
    }
    return Math.max(0, open);
  }

  String id() {
    return start.id();
  }

  String deployment() {
    return start.deployment().getId();
  }

  /**
   * Returns whether the state machine does not know that this attempt is over: a command may be
   * missing in the log, or the stream was cut for lack of memory.
   */
  boolean isLost() {
    return lost;
  }

  void notified(List<Frame> entries, int journalSize) {
    if (finished || requestEnded) {
      return;
    }
    withheld = withheld.concat(ByteString.copyFrom(entries.stream().map(Frame::toBytes).toList()));
    entriesWithWithheld = journalSize;
    if (!draining) {
      sendWithheld();
    }
  }

  private void sendWithheld() {
    stream.send(withheld);
    withheld = ByteString.EMPTY;
    knownEntries = entriesWithWithheld;
    active();
  }

  /**
   * Makes the service suspend when its running closures have ended. The service gets no further
   * results, because the handler would begin its next closure with them.
   */
  void drain() {
    draining = true;
    suspendIfDrained();
  }

  /**
   * Ends the request if no closure runs. An SDK may otherwise suspend a handler that has started a
   * closure and waits for something else, and the result of that closure would be lost.
   */
  private void suspendIfDrained() {
    if (draining && openClosures == 0 && !finished) {
      endRequest();
    }
  }

  /** Returns whether a closure runs and the service has been silent for this time. */
  boolean runsClosureFor(Duration time) {
    return openClosures > 0 && !finished && loop.now() - lastMessage >= time.toNanos();
  }

  /** Lets the handler continue after a drain. If it was asked to suspend, a new attempt follows. */
  void resume() {
    draining = false;
    if (!withheld.isEmpty() && !finished && !requestEnded) {
      sendWithheld();
    }
  }

  /** Notes that the invocation has ended, and cuts the stream if the service still works on it. */
  void invocationEnded() {
    if (!finished) {
      abort();
    }
  }

  /** Cuts the stream, because the invocation was killed or this node is no longer the leader. */
  void abort() {
    aborted = true;
    finish();
    collected = ByteString.EMPTY;
    failure = null;
    stream.abort();
    reportIfOver();
  }

  /** Passes the calls of the client's threads to the loop. */
  private final class PostedListener implements ServiceClient.Listener {
    @Override
    public void started(int status) {
      loop.execute(() -> Attempt.this.started(status));
    }

    @Override
    public void received(ByteString bytes, Runnable more) {
      loop.execute(() -> Attempt.this.received(bytes, more));
    }

    @Override
    public void ended(String reason) {
      loop.execute(() -> Attempt.this.ended(reason));
    }
  }

  private void started(int status) {
    if (finished) {
      return;
    }
    if (status != 200) {
      // The SDK reads the whole request before it explains the status, so end the request first.
      endRequest();
      fail(
          "the service answered with HTTP status "
              + status
              + (status == 404 ? ", so it no longer has the handler " + start.path() : ""));
      return;
    }
    accepted.run();
    active();
  }

  private void received(ByteString bytes, Runnable more) {
    if (finished) {
      more.run(); // to read the end of the stream
      return;
    }
    if (!answered) {
      releaseMemory(); // The service has read the replay.
    }
    answered = true;
    active();
    unappliedBytes += bytes.size();
    credit -= bytes.size();
    decode(bytes, options.partBytes());
    suspendIfDrained();
    readMore = more;
    readMoreIfPossible();
  }

  private void decode(ByteString bytes, int pieceBytes) {
    try {
      for (Piece piece : decoder.take(bytes, pieceBytes)) {
        collect(piece);
      }
    } catch (FrameTooLongException e) {
      if (e.isText()) {
        fail("the server at this URI is no service with a Restate SDK");
      } else {
        // Another attempt would have the same result.
        fail(failed("the service sent " + e.getMessage(), false, TOO_LONG));
      }
    }
  }

  private void readMoreIfPossible() {
    if (finished || (reserveMemory() && !isFull())) {
      Runnable more = readMore;
      readMore = () -> {};
      more.run();
    }
  }

  /** Returns whether this attempt has the memory to read its current message to the end. */
  private boolean reserveMemory() {
    int awaited = decoder.awaitedBytes();
    if (memory.isSmall(unappliedBytes + awaited)) {
      return true;
    }
    if (credit < awaited && !memory.isWaiting()) {
      long bytes = awaited + Math.min(-credit, unappliedBytes);
      credit = awaited;
      memory.reserveMessages(bytes, unappliedBytes + awaited, this::memoryGranted);
      if (memory.isOneStreamTooMany()) {
        lost = true;
        abort();
        return true; // to read the end of the stream
      }
      keepMemory();
    }
    return !memory.isWaiting();
  }

  private void memoryGranted() {
    if (!finished) {
      active();
      keepMemory();
      readMoreIfPossible();
    }
  }

  private void keepMemory() {
    memoryTimer.cancel();
    if (memory.holdsMemory() && !memory.isWaiting()) {
      memoryTimer = loop.schedule(memory.idleNanos(), this::releaseIdleMemory);
    }
  }

  private void releaseIdleMemory() {
    if (memory.isSmall(unappliedBytes)) {
      releaseMemory();
    } else if (!finished) {
      // A service that hangs within a message must not block others, so its bytes go to the log.
      decode(ByteString.EMPTY, 1);
      appendNext();
      keepMemory();
    }
  }

  private void releaseMemory() {
    memoryTimer.cancel();
    credit = 0;
    memory.release();
  }

  private void collect(Piece piece) {
    if (finished) {
      return; // The service must not send anything after its last message.
    }
    if (!MessageType.isFromService(piece.type())) {
      fail("the service sent a message of type 0x%04X".formatted(piece.type()));
      return;
    }
    collected = collected.concat(piece.bytes());
    if (piece.isLast() && piece.type() == MessageType.RUN) {
      openClosures++;
    } else if (piece.isLast() && piece.type() == MessageType.PROPOSE_RUN_COMPLETION) {
      openClosures = Math.max(0, openClosures - 1);
    }
    boolean last = piece.isLast() && MessageType.endsAttempt(piece.type());
    if (last) {
      finish();
    }
    if (last || MessageType.needsAnswer(piece.type()) || isFull()) {
      appendNext();
    } else if (piece.type() == MessageType.OUTPUT) {
      cancelFlush(); // Only End follows, and both should share a log record.
    } else if (flush == null) {
      flush = loop.schedule(options.collect().toNanos(), this::appendNext);
    }
  }

  /**
   * Returns whether the collected messages fill a log record. Nothing more is read from the service
   * until that record is appended.
   */
  private boolean isFull() {
    return collected.size() >= options.partBytes();
  }

  /**
   * Appends what was collected, unless an earlier command is not applied yet. If the leader refused
   * that one and accepted the next, messages would be missing in the journal.
   */
  private void appendNext() {
    if (appending) {
      return;
    }
    cancelFlush();
    if (!collected.isEmpty()) {
      ByteString next = collected.substring(0, Math.min(options.partBytes(), collected.size()));
      collected = collected.substring(next.size());
      append(
          ServiceCommand.newBuilder()
              .setTold(
                  Told.newBuilder()
                      .setId(start.id())
                      .setAttempt(number)
                      .setKnownEntries(knownEntries)
                      .setDeployment(start.deployment().getId())
                      .setFrames(next)));
    } else if (failure != null) {
      append(failure);
      failure = null;
    }
  }

  private void append(ServiceCommand.Builder command) {
    appending = true;
    append
        .apply(command)
        .whenComplete(
            (reply, refusal) -> {
              if (refusal != null && CallException.outcomeOf(refusal) != Outcome.PERHAPS_DONE) {
                loop.schedule(AGAIN_NANOS, () -> appendAgain(command, refusal));
              } else {
                int bytes = command.getTold().getFrames().size();
                loop.execute(() -> appended(bytes, reply, refusal));
              }
            });
  }

  /**
   * Repeats a command that the leader has refused while it was busy or between two segments. The
   * command may hold the result of a closure, which a new attempt would run again (JN-17).
   */
  private void appendAgain(ServiceCommand.Builder command, Throwable refusal) {
    if (aborted) {
      appended(0, null, refusal);
    } else {
      append(command);
    }
  }

  private void appended(int bytes, @Nullable ServiceReply reply, @Nullable Throwable refusal) {
    appending = false;
    lost |= reply == null;
    unappliedBytes -= bytes;
    if (!memory.isSmall(bytes)) {
      keepMemory();
    }
    if (reply != null && reply.getStatus() == ServiceReply.Status.OK) {
      appendNext();
      reportIfOver();
    } else {
      // The machine has refused the messages, or the log may or may not contain them.
      LOG.debug("attempt {} of {} ends: {}", number, start.id(), refusal == null ? reply : refusal);
      refused = reply != null;
      abort();
    }
    readMoreIfPossible();
  }

  private void ended(String reason) {
    streamEnded = true;
    if (finished) {
      cancelTimeout();
    } else {
      fail(
          reason.isEmpty()
              ? "the service ended the stream without Suspension, Error or End"
              : "the connection to the service failed: " + reason);
    }
  }

  /** Ends the attempt without a last message of the service. */
  private void fail(String reason) {
    fail(failed(reason, false, 0));
  }

  private void fail(ServiceCommand.Builder command) {
    finish();
    stream.abort();
    failure = command;
    appendNext();
  }

  private void finish() {
    finished = true;
    hint.cancel();
    cancelFlush();
    cancelTimeout();
  }

  private void cancelTimeout() {
    if (timeout != null) {
      timeout.cancel();
    }
  }

  private void cancelFlush() {
    if (flush != null) {
      flush.cancel();
      flush = null;
    }
  }

  private void endRequest() {
    if (!requestEnded) {
      requestEnded = true;
      stream.endRequest();
    }
  }

  private void reportIfOver() {
    if (finished && !appending && collected.isEmpty() && failure == null && !reported) {
      reported = true;
      if (refused && memory.holdsMemory()) {
        loop.schedule(REFUSED_NANOS, this::releaseMemory);
      } else {
        releaseMemory();
      }
      endRequest();
      if (!streamEnded) {
        // The service should end its half of the stream, too. While the stream is open, it
        // occupies a slot that another attempt may need.
        timeout = loop.schedule(options.silence().toNanos(), stream::abort);
      }
      over.accept(this);
    }
  }

  /**
   * Asks the service to suspend if no message has passed for this time, because another invocation
   * needs the slot. A service that has not answered yet is not asked, because it may still be
   * starting.
   *
   * @return whether the service has been asked within the last second, so that it may still do so
   */
  boolean suspendIfSilent(Duration time) {
    boolean silent =
        hasBegun()
            && !appending
            && !memory.isWaiting()
            && collected.isEmpty()
            && loop.now() - lastMessage >= time.toNanos();
    if (!silent || finished || requestEnded) {
      return requestEnded && loop.now() - askedAt < SUSPENDS_WITHIN_NANOS;
    }
    // The service may be busy with a closure, so it gets as much time as without this request.
    askToSuspend(options.inactivity().plus(options.abort()));
    return true;
  }

  /**
   * Returns whether the service has answered, now or in an earlier attempt. A handler that repeats
   * its steps with stored results says nothing until it reaches a new one.
   */
  private boolean hasBegun() {
    return answered || start.journalSize() > 1;
  }

  /** Restarts the inactivity timer, because a message has passed in one direction. */
  private void active() {
    lastMessage = loop.now();
    waitFor(options.inactivity(), () -> askToSuspend(options.abort()));
  }

  /**
   * Tells the operator that the service has accepted the call and says nothing, in the log of this
   * node and in the description of the invocation. The attempt goes on.
   */
  private void hint() {
    if (hasBegun()) {
      return;
    }
    String problem =
        "service %s has not answered %s for %d s. If it uses the TypeScript SDK, it needs Node 22"
            .formatted(start.deployment().getUri(), start.path(), options.silence().toSeconds());
    LOG.warn(problem);
    append
        .apply(failed(problem, true, 0))
        .whenComplete(
            (reply, refusal) -> {
              if (refusal != null) {
                LOG.debug("{} does not show that its service is silent", start.id(), refusal);
              }
            });
  }

  private ServiceCommand.Builder failed(String reason, boolean waiting, int code) {
    return ServiceCommand.newBuilder()
        .setAttemptFailed(
            AttemptFailed.newBuilder()
                .setId(start.id())
                .setAttempt(number)
                .setReason(reason)
                .setWaiting(waiting)
                .setCode(code));
  }

  private void askToSuspend(Duration timeout) {
    askedAt = loop.now();
    endRequest();
    waitFor(timeout, () -> fail("no message for " + timeout.toSeconds() + " s"));
  }

  private void waitFor(Duration time, Runnable then) {
    cancelTimeout();
    timeout =
        loop.schedule(
            Math.max(0, time.toNanos()),
            () -> {
              // A service is not silent while this node does not read. A grant restarts the timer.
              if (!finished && !memory.isWaiting()) {
                then.run();
              }
            });
  }
}
