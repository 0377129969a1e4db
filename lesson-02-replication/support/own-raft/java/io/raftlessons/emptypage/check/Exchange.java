package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.AppendEntriesReply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The messages that the servers send again and again while the group is stalled.
 *
 * @param heading the line above the messages, which says what the servers keep doing
 * @param messages each message once
 */
record Exchange(String heading, List<Sent> messages) {
  private static final int MAX_MESSAGES = 10;

  /** Returns the exchange at the end of some delivered messages; empty if none repeats. */
  static Optional<Exchange> thatRepeats(List<Sent> delivered, Group failed) {
    List<Integer> terms = delivered.stream().map(Sent::term).distinct().sorted().toList();
    return failed.breaks(Rule.LEADER_IS_ELECTED) && terms.size() > 2
        ? Optional.of(ofTerm(delivered, terms.get(terms.size() - 2)))
        : withFollower(delivered, failed.referee);
  }

  /** Returns the messages of a term, and the one that begins the next term. */
  private static Exchange ofTerm(List<Sent> delivered, int term) {
    Sent next = delivered.stream().filter(one -> one.term() > term).findFirst().orElseThrow();
    Set<String> told = new HashSet<>();
    List<Sent> round = new ArrayList<>();
    for (Sent one : delivered) {
      if (one.term() == term && told.add(one.inWords())) {
        round.add(one);
      }
    }
    if (round.size() > MAX_MESSAGES) {
      round.removeIf(one -> one.from() != next.from() && one.to() != next.from());
    }
    round.subList(Math.min(round.size(), MAX_MESSAGES), round.size()).clear();
    round.add(next);
    return new Exchange("Then one term after the other ends like this one:", round);
  }

  /** Prefers a follower that refuses, and then the one that has applied the least. */
  private static Optional<Exchange> withFollower(List<Sent> delivered, Referee referee) {
    return IntStream.range(0, referee.size())
        .mapToObj(follower -> repeated(delivered, follower))
        .filter(round -> !round.isEmpty())
        .min(
            Comparator.comparing((List<Sent> round) -> !isRefused(round))
                .thenComparingInt(round -> referee.server(round.get(0).to()).lastApplied))
        .map(round -> new Exchange(heading(round), round));
  }

  /** Returns a follower's last requests and replies if all of them have occurred earlier, too. */
  private static List<Sent> repeated(List<Sent> delivered, int follower) {
    List<Sent> own =
        delivered.stream()
            .filter(
                one ->
                    one.carriesLog()
                        ? one.to() == follower
                        : one.message() instanceof AppendEntriesReply && one.from() == follower)
            .toList();
    int begin = own.size() - own.size() / 4;
    Set<String> earlier = new HashSet<>();
    own.subList(0, begin).forEach(one -> earlier.add(one.inWords()));
    Set<String> told = new HashSet<>();
    List<Sent> round = new ArrayList<>();
    for (Sent one : own.subList(begin, own.size())) {
      String words = one.inWords();
      if (!earlier.contains(words)) {
        return List.of();
      }
      if ((!round.isEmpty() || one.carriesLog()) && told.add(words)) {
        round.add(one);
      }
    }
    return round.size() <= MAX_MESSAGES ? round : List.of();
  }

  private static boolean isRefused(List<Sent> messages) {
    return messages.stream()
        .anyMatch(one -> one.message() instanceof AppendEntriesReply reply && !reply.success());
  }

  private static String heading(List<Sent> messages) {
    String leader = Words.server(messages.get(0).from());
    String follower = Words.server(messages.get(0).to());
    String what;
    if (isRefused(messages)) {
      what = follower + " refuses, and " + leader + " sends the same again";
    } else if (messages.stream().allMatch(Sent::carriesLog)) {
      what = follower + " does not answer";
    } else {
      what = follower + " accepts, and " + leader + " sends nothing new";
    }
    return "Then this exchange repeats. " + what + ":";
  }
}
