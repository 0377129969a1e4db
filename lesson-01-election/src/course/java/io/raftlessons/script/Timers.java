package io.raftlessons.script;

import io.raftlessons.script.Situation.MessageInFlight;
import java.util.List;
import java.util.Map;

/**
 * What a picture needs to show how time runs in a {@link Situation}. Times are in nanoseconds.
 *
 * @param now the time that all clocks show
 * @param nextEvent nothing happens before this time; {@link Long#MAX_VALUE} if nothing ever will
 * @param dueAt when the timer of each server expires, if the server is running and tells it
 * @param cutOff the last messages that were lost because their link is cut
 */
public record Timers(
    long now, long nextEvent, Map<String, Long> dueAt, List<MessageInFlight> cutOff) {}
