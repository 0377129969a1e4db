package io.raftlessons.runtime;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Records the events of some loggers, from any thread, until the test closes the recording. */
public final class CapturedLog implements AutoCloseable {
  private final ListAppender<ILoggingEvent> appender = new ListAppender<>();
  private final List<Logger> loggers;

  /** The actions that restore the levels which {@link #atLevel} has changed. */
  private final List<Runnable> levelResets = new ArrayList<>();

  public CapturedLog(Class<?>... sources) {
    this(Stream.of(sources).map(Class::getName).toArray(String[]::new));
  }

  public CapturedLog(String... names) {
    loggers = Stream.of(names).map(name -> (Logger) LoggerFactory.getLogger(name)).toList();
    appender.list = new CopyOnWriteArrayList<>();
    appender.start();
    loggers.forEach(logger -> logger.addAppender(appender));
  }

  /** Keeps the recorded events off the console. */
  public CapturedLog muted() {
    loggers.forEach(logger -> logger.setAdditive(false));
    return this;
  }

  /** Sets the level of the loggers for the time of the recording. */
  public CapturedLog atLevel(Level level) {
    for (Logger logger : loggers) {
      Level before = logger.getLevel();
      levelResets.add(() -> logger.setLevel(before));
      logger.setLevel(level);
    }
    return this;
  }

  public List<ILoggingEvent> events() {
    return List.copyOf(appender.list);
  }

  public List<String> messages() {
    return events().stream().map(ILoggingEvent::getFormattedMessage).toList();
  }

  public List<String> warnings() {
    return events().stream()
        .filter(event -> event.getLevel() == Level.WARN)
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }

  public void clear() {
    appender.list.clear();
  }

  @Override
  public void close() {
    for (Logger logger : loggers) {
      logger.detachAppender(appender);
      logger.setAdditive(true);
    }
    levelResets.forEach(Runnable::run);
  }
}
