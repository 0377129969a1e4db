package io.raftlessons.membership;

import io.raftlessons.runtime.Reasons;
import io.raftlessons.runtime.Transport;
import io.raftlessons.wire.Configuration;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the calls about addresses to a transport, and survives their exceptions. A program's own
 * transport may throw for an address that it cannot parse. That address is in the log of each
 * server, so an exception on the raft loop would stop the whole group, also after a restart. Code
 * in Kotlin or with Lombok throws checked exceptions too.
 */
final class GuardedTransport {
  private static final Logger LOG = LoggerFactory.getLogger(GuardedTransport.class);

  private final Transport transport;

  GuardedTransport(Transport transport) {
    this.transport = transport;
  }

  /** Calls {@link Transport#addressProblem}. An exception counts as a problem of the address. */
  Optional<String> addressProblem(String id, String address) {
    try {
      return Objects.requireNonNull(transport.addressProblem(id, address), "the result is null");
    } catch (Exception e) {
      return Optional.of("Transport.addressProblem failed for " + address + ": " + Reasons.of(e));
    }
  }

  /** Calls {@link Transport#answersAt}. An exception fails the future. */
  CompletableFuture<Boolean> answersAt(String id, String address, Duration limit) {
    try {
      return Objects.requireNonNull(transport.answersAt(id, address, limit), "the result is null");
    } catch (Exception e) {
      CompletableFuture<Boolean> failed = new CompletableFuture<>();
      failed.completeExceptionally(e);
      return failed;
    }
  }

  /** Calls {@link Transport#members}, and logs an exception. */
  void members(Configuration latest) {
    try {
      transport.members(latest);
    } catch (Exception e) {
      LOG.error(
          "Transport.members failed, so some of the members {} may be unreachable. Check their addresses",
          Configurations.text(latest),
          e);
    }
  }

  /** Calls {@link Transport#unreachable}. Logs an exception, and returns no peers in that case. */
  SortedMap<String, String> unreachable() {
    try {
      return Objects.requireNonNull(transport.unreachable(), "the result is null");
    } catch (Exception e) {
      LOG.warn("Transport.unreachable failed: {}", Reasons.of(e));
      return new TreeMap<>();
    }
  }
}
