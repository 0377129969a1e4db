package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.store.Store.Request;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * The {@linkplain Rule#isPrecaution precautions} of stage 6. A server may answer a request only if
 * it knows that enough servers were still on its side after the request began. Vector clocks track
 * that knowledge. They count the requests, so a clock of n means "after the start of request n".
 */
final class AnswerRules {
  private record Post(int from, int to, Object message) {}

  /**
   * The start of a request.
   *
   * @param serial its position among the requests of all clients, from 1
   * @param applied the highest index that any server had applied
   */
  private record Start(int serial, int applied) {}

  private final Referee referee;

  /** What each server knows of the clock of each server. An array never changes once it is here. */
  private final int[][] clocks;

  /**
   * The clocks of each message's sender. Equal messages keep those of the first copy, because the
   * receiver cannot tell a later copy from a duplicate.
   */
  private final Map<Post, int[]> stamps = new HashMap<>();

  private final Map<Request, Start> starts = new HashMap<>();

  AnswerRules(Referee referee) {
    this.referee = referee;
    clocks = new int[referee.size()][referee.size()];
  }

  void requested(int server, Request request) {
    starts.putIfAbsent(request, new Start(starts.size() + 1, referee.committed.size()));
    int[] next = clocks[server].clone();
    next[server] = Math.max(next[server], start(request).serial());
    clocks[server] = next;
  }

  private Start start(Request request) {
    return starts.getOrDefault(request, new Start(0, 0));
  }

  void sent(int from, int to, Object message) {
    stamps.putIfAbsent(new Post(from, to, message), clocks[from]);
  }

  void received(int from, int to, Object message) {
    int[] stamp = stamps.getOrDefault(new Post(from, to, message), clocks[from]);
    int[] next = clocks[to].clone();
    for (int server = 0; server < next.length; server++) {
      next[server] = Math.max(next[server], stamp[server]);
    }
    next[to] = Math.max(next[to], stamp[from]);
    clocks[to] = next;
  }

  void answered(WatchedServer server, Request request) {
    Start start = start(request);
    int witnesses = witnesses(server.id, start.serial());
    // Half of the voters suffice, because the other half can elect no leader.
    IntPredicate areEnough =
        voters -> 2 * Integer.bitCount(witnesses & voters) >= Integer.bitCount(voters);
    int firstTerm = start.applied() == 0 ? 0 : referee.committed.get(start.applied() - 1).term();
    for (Term term : referee.terms.values()) {
      if (term.number >= firstTerm
          && term.leader >= 0
          && term.anyVotersFrom(start.applied(), areEnough)) {
        return;
      }
    }
    int voters = referee.voters(server.id);
    throw Rule.ANSWER_NEEDS_MAJORITY.broken(
        "%s answers %s. Of %s, it knows only of these that they have heard from it since this request began: %s. These are too few to rule out a newer leader. A reply that equals an older one proves nothing, because it may be a duplicate.",
        server,
        Words.request(request),
        referee.votersInWords(voters),
        Words.serversOrNone(witnesses & voters));
  }

  /** Returns the servers of which a server knows that their clocks have reached a value. */
  private int witnesses(int server, int serial) {
    int witnesses = 0;
    for (int other = 0; other < referee.size(); other++) {
      witnesses |= clocks[server][other] >= serial ? 1 << other : 0;
    }
    return witnesses;
  }
}
