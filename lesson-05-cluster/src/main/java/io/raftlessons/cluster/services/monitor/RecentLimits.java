package io.raftlessons.cluster.services.monitor;

import io.raftlessons.cluster.services.CallLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Remembers the handlers whose calls a limit has ended, for {@code GET /health}. No operator can
 * repair an ended call, so the problem soon becomes a note. The sentences contain no ids, keys or
 * errors, because that route needs no token.
 */
final class RecentLimits {
  /** The time for which an ended call is a problem. The cluster usually keeps its error as long. */
  private static final Duration PROBLEM = Duration.ofMinutes(10);

  private static final Duration NOTE = Duration.ofDays(1);

  /** The log time in milliseconds at which each limit last ended a call of each handler. */
  private final Map<CallLimit, Map<HandlerName, Long>> latest = new EnumMap<>(CallLimit.class);

  /** Records an ended call. The caller must limit the number of different handlers. */
  void add(CallLimit limit, HandlerName handler, long logTimeMillis) {
    latest.computeIfAbsent(limit, any -> new TreeMap<>()).merge(handler, logTimeMillis, Math::max);
  }

  List<String> problems(long logTimeMillis) {
    return describe(
        logTimeMillis - PROBLEM.toMillis(), Long.MAX_VALUE, PROBLEM.toMinutes() + " minutes");
  }

  List<String> notes(long logTimeMillis) {
    return describe(
        logTimeMillis - NOTE.toMillis(),
        logTimeMillis - PROBLEM.toMillis(),
        NOTE.toHours() + " hours");
  }

  /** Returns a sentence for each limit that last ended a handler's call between two log times. */
  private List<String> describe(long after, long until, String period) {
    List<String> sentences = new ArrayList<>();
    for (CallLimit limit : latest.keySet()) {
      Set<HandlerName> handlers = new TreeSet<>();
      latest
          .get(limit)
          .forEach(
              (handler, time) -> {
                if (time > after && time <= until) {
                  handlers.add(handler);
                }
              });
      if (!handlers.isEmpty()) {
        sentences.add(
            "the limit for %s has ended calls of %s in the last %s, and they could not clean up. The logs of the nodes name the calls. %s"
                .formatted(limit.subject(), StuckCalls.names(handlers), period, limit.remedy()));
      }
    }
    return sentences;
  }
}
