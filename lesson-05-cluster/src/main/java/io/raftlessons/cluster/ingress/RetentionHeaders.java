package io.raftlessons.cluster.ingress;

import com.google.common.base.Suppliers;
import io.raftlessons.cluster.config.ValueType;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.idempotency.KeyRules;
import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.services.ServiceCallException;
import io.raftlessons.cluster.text.DurationText;
import io.raftlessons.replication.keyvalue.wire.Reply;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the headers that say how long the cluster keeps an idempotency key. Thread-safe.
 */
final class RetentionHeaders {
  private static final Logger LOG = LoggerFactory.getLogger(RetentionHeaders.class);
  private static final String WANTED = "x-idempotency-retention";
  private static final String EXPIRES = "idempotency-expires";
  private static final ValueType<Duration> TYPE = ValueType.time("1s", "366d");

  /** How long a new cluster gets to find out that all of its members run this version. */
  private static final long NEW_CLUSTER_MILLIS = 2_000;

  private final Supplier<KeyRules> rules;
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  /** Completes a while after its first use. So only the first calls wait during an upgrade. */
  private final Supplier<CompletableFuture<Boolean>> versionsAreKnown =
      Suppliers.memoize(
          () ->
              new CompletableFuture<Boolean>()
                  .completeOnTimeout(true, NEW_CLUSTER_MILLIS, TimeUnit.MILLISECONDS));

  RetentionHeaders(Supplier<KeyRules> rules) {
    this.rules = rules;
  }

  /**
   * Makes a call that has an idempotency key, or that starts a workflow. If the header is not
   * valid, a known key still gets its answer, and only a new key gets status 400.
   *
   * @param ofHandler the handler's own retention in milliseconds; 0 if it has none
   * @param call gets the retention for the log in milliseconds; 0 if the client names none
   */
  CompletableFuture<Void> withRetention(
      Exchange exchange, long ofHandler, LongFunction<CompletableFuture<Void>> call) {
    Optional<String> text = exchange.singleHeader(WANTED);
    if (text.isEmpty()) {
      return call.apply(0);
    }
    Optional<Duration> wanted = TYPE.read(text.get());
    KeyRules now = rules.get();
    Duration usual = ofHandler > 0 ? Duration.ofMillis(ofHandler) : now.retention();
    if (wanted.isPresent()
        && (now.has(Rule.WANTED_RETENTION) || wanted.get().compareTo(usual) <= 0)) {
      return call.apply(wanted.get().toMillis());
    }
    CompletableFuture<Boolean> ready =
        now.has(Rule.WANTED_RETENTION)
            ? CompletableFuture.completedFuture(true)
            : versionsAreKnown.get();
    return ready.thenCompose(
        known ->
            wanted.isPresent()
                ? lengthenIfPossible(exchange, wanted.get(), usual, call)
                : answerOnlyKnownKey(text.get(), call));
  }

  private CompletableFuture<Void> lengthenIfPossible(
      Exchange exchange,
      Duration wanted,
      Duration usual,
      LongFunction<CompletableFuture<Void>> call) {
    if (!rules.get().has(Rule.WANTED_RETENTION)) {
      // Version 0.5 accepts such a call, so a refusal would stop its clients during the upgrade.
      exchange.setHeader(WANTED, DurationText.format(usual));
      if (!hasWarned.getAndSet(true)) {
        LOG.warn(
            "a client wants its idempotency key kept for {}, but it is kept for {}, because a member may run version 0.5 or earlier. Upgrade and start all members",
            DurationText.format(wanted),
            DurationText.format(usual));
      }
    }
    return call.apply(wanted.toMillis());
  }

  private CompletableFuture<Void> answerOnlyKnownKey(
      String text, LongFunction<CompletableFuture<Void>> call) {
    HttpError invalid =
        HttpError.badRequest(
            "%s is '%s', but must be %s. This request had no effect. Change or omit the header"
                .formatted(WANTED, text, TYPE.describe()));
    if (!rules.get().has(Rule.ASKS_FOR_KNOWN_KEY)) {
      throw invalid; // A replica of an earlier version would carry out the call.
    }
    return call.apply(KeyRules.KNOWN_KEY_ONLY)
        .exceptionallyCompose(
            failure ->
                CompletableFuture.failedFuture(
                    isUnknownKey(CallException.causeOf(failure)) ? invalid : failure));
  }

  /** A registered service refuses a new key as invalid. Its handler's errors have another type. */
  private static boolean isUnknownKey(Throwable failure) {
    return failure instanceof UnknownKeyException
        || (failure instanceof ServiceCallException refusal && refusal.httpStatus() == 400);
  }

  /**
   * Fails a call of a built-in service that has asked only for a known key, if its key is new. A
   * stored answer may be invalid too, but it says when its key expires.
   */
  static void requireKnownKey(long retention, Reply reply) {
    if (retention == KeyRules.KNOWN_KEY_ONLY
        && reply.getStatus() == Reply.Status.INVALID
        && reply.getKeyExpires() == 0) {
      throw new UnknownKeyException();
    }
  }

  private static final class UnknownKeyException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /**
   * Tells the client when its key expires, in the format of RFC 3339.
   *
   * @param logTimeMillis 0 if the answer has no such header
   */
  static void setExpiry(Exchange exchange, long logTimeMillis) {
    if (logTimeMillis > 0) {
      exchange.setHeader(
          EXPIRES, Instant.ofEpochMilli(logTimeMillis).toString().replace("Z", "+00:00"));
    }
  }
}
