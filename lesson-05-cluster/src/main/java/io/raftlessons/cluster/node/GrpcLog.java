package io.raftlessons.cluster.node;

import com.google.common.cache.CacheBuilder;
import java.time.Duration;
import java.util.concurrent.ConcurrentMap;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.slf4j.LoggerFactory;

/**
 * Writes the warnings of gRPC to the log of this program, each in one line. gRPC repeats a warning
 * with every attempt to connect, so the log contains it again only after a pause.
 */
public final class GrpcLog extends Handler {

  /** Time before a message is logged again. */
  private static final Duration PAUSE = Duration.ofMinutes(5);

  /** Keeps the configuration, because the JDK forgets loggers that nothing refers to. */
  private static final Logger GRPC = Logger.getLogger("io.grpc");

  private static final Formatter FORMATTER = new SimpleFormatter();

  /** The warnings of the last minutes. Each repetition restarts the pause. */
  private final ConcurrentMap<String, Boolean> recent =
      CacheBuilder.newBuilder().expireAfterWrite(PAUSE).<String, Boolean>build().asMap();

  private GrpcLog() {
    setLevel(Level.WARNING);
  }

  /** Replaces the JDK's log for gRPC. Call this once, before the first connection. */
  public static void install() {
    GRPC.setUseParentHandlers(false);
    GRPC.addHandler(new GrpcLog());
  }

  @Override
  public void publish(LogRecord event) {
    if (!isLoggable(event)) {
      return;
    }
    // The number of the channel differs after each attempt, and the cause contains a stack trace.
    String line = FORMATTER.formatMessage(event).replaceAll("(?s)<\\d+>|(, cause=|\n).*", "");
    if (recent.put(line, true) == null) {
      LoggerFactory.getLogger(event.getLoggerName()).warn(line, event.getThrown());
    }
  }

  @Override
  public void flush() {}

  @Override
  public void close() {}
}
