package io.raftlessons.cluster.http;

import com.google.common.util.concurrent.RateLimiter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs that clients have reached a limit, at most once a minute. Thread-safe. */
final class LimitWarning {
  private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

  private final RateLimiter rate = RateLimiter.create(1 / 60.0);
  private final String message;

  /**
   * @param message has {@code {}} in the place of the limit
   */
  LimitWarning(String message) {
    this.message = message;
  }

  void log(long limit) {
    if (rate.tryAcquire()) {
      LOG.warn(message, limit);
    }
  }
}
