package io.raftlessons.script;

import io.raftlessons.core.CoreFixture;
import io.raftlessons.script.MessagesInFlight.Sent;
import java.util.Optional;

/**
 * Lets time run for the servers of a script: each timer expires when it is due, and each message
 * arrives {@link #LATENCY} after it was sent. Two runs in a row have the same result as one run
 * that is as long as both, so a page can show a long run in small parts.
 */
public final class RunningTime {
  /** How long a message travels, in nanoseconds. */
  public static final long LATENCY = 20 * CoreFixture.MS;

  /** How long time may run in one script, in milliseconds. This bounds the size of a recording. */
  public static final long MAX_MILLIS = 600_000;

  private final Stage stage;
  private final MessagesInFlight inFlight;

  /** How long time has run so far, in milliseconds. */
  private long ranMillis;

  RunningTime(Stage stage, MessagesInFlight inFlight) {
    this.stage = stage;
    this.inFlight = inFlight;
  }

  /** Runs the command {@code run MILLISECONDS}. */
  void run(Command command) {
    long millis = command.number(0);
    if (millis < 1) {
      throw command.error("time must run for at least 1 ms");
    }
    if (millis > MAX_MILLIS - ranMillis) {
      throw command.error("time runs for at most 10 minutes in one play. Start a new one");
    }
    ranMillis += millis;
    long end = stage.now() + millis * CoreFixture.MS;
    for (long next = nextEvent(); next <= end; next = nextEvent()) {
      stage.advanceTo(next);
      int lines = stage.trace().size();
      step(command);
      stage.trace().removeIfOnlyMessages(lines);
    }
    stage.advanceTo(end);
  }

  /**
   * Returns when the next message arrives or the next timer expires, in nanoseconds, or {@link
   * Long#MAX_VALUE} if neither will happen. The time is in the past if a command has delayed it.
   */
  long nextEvent() {
    long next = inFlight.oldest().map(sent -> sent.at() + LATENCY).orElse(Long.MAX_VALUE);
    for (Actor actor : stage.actors()) {
      next = Math.min(next, actor.nextAlarm());
    }
    return next;
  }

  /** Messages come first, so that a heartbeat that a command has delayed still restarts a timer. */
  private void step(Command command) {
    Optional<Sent> arrived = inFlight.oldest().filter(sent -> sent.at() + LATENCY <= stage.now());
    if (arrived.isPresent()) {
      stage.deliver(arrived.get().message());
      return;
    }
    for (Actor actor : stage.actors()) {
      if (actor.nextAlarm() <= stage.now()) {
        stage.trace().event(actor.id() + ": timer");
        actor.host(command).runTimers();
        return;
      }
    }
  }
}
