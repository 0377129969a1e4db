package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.AppendEntriesReply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The messages that the servers send again and again while the group is stalled.
 *
 * @param heading the line above the messages, which says what the servers keep doing
 * @param messages each message once
 */
record Exchange(String heading, List<Sent> messages) {
  private static final int MAX_MESSAGES = 10;

  /**
   * A message that a long move has delivered.
   *
   * @param tick the number of ticks from the start of the move to the delivery
   */
  record Delivery(int tick, Sent message) {}

  /**
   * Returns the exchange that still repeats at the end of a long move; empty if none does.
   *
   * @param end the tick in which the move has ended
   */
  static Optional<Exchange> thatRepeats(List<Delivery> deliveries, int end, Group failed) {
    List<Delivery> newTerms = new ArrayList<>();
    for (Delivery one : deliveries) {
      if (newTerms.isEmpty()
          || one.message().term() > newTerms.get(newTerms.size() - 1).message().term()) {
        newTerms.add(one);
      }
    }
    int terms = newTerms.size();
    return failed.breaks(Rule.LEADER_IS_ELECTED) && terms > 2 && goesOn(newTerms, end)
        ? Optional.of(
            ofTerm(
                deliveries.stream().map(Delivery::message).toList(),
                newTerms.get(terms - 2).message().term(),
                newTerms.get(terms - 1).message()))
        : withFollower(deliveries, end, failed.referee);
  }

  /**
   * Returns whether an event has repeated, and has not stopped before the end. Timeouts are random,
   * so the event counts as stopped only after twice its longest pause.
   */
  private static boolean goesOn(List<Delivery> events, int end) {
    int longestPause = 0;
    for (int i = 1; i < events.size(); i++) {
      longestPause = Math.max(longestPause, events.get(i).tick() - events.get(i - 1).tick());
    }
    return events.size() > 1 && end - events.get(events.size() - 1).tick() <= 2 * longestPause;
  }

  /** Returns the messages of a term, and the one that begins the next term. */
  private static Exchange ofTerm(List<Sent> delivered, int term, Sent next) {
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
    return new Exchange(
        String.format(
            "Then one term follows another. These messages lead from term %s to term %s:",
            term, next.term()),
        round);
  }

  /** Prefers a follower that refuses, and then the one that has applied the least. */
  private static Optional<Exchange> withFollower(
      List<Delivery> deliveries, int end, Referee referee) {
    List<List<Sent>> rounds = new ArrayList<>();
    for (int follower = 0; follower < referee.size(); follower++) {
      for (int leader = 0; leader < referee.size(); leader++) {
        rounds.add(repeated(between(leader, follower, deliveries), end));
      }
    }
    return rounds.stream()
        .filter(round -> !round.isEmpty())
        .min(
            Comparator.comparing((List<Sent> round) -> !hasReply(round, false))
                .thenComparingInt(round -> referee.server(round.get(0).to()).lastApplied))
        .map(round -> new Exchange(heading(round), round));
  }

  /** Returns the requests of a leader to a follower, and the follower's replies. */
  private static List<Delivery> between(int leader, int follower, List<Delivery> deliveries) {
    List<Delivery> own = new ArrayList<>();
    for (Delivery delivery : deliveries) {
      Sent one = delivery.message();
      boolean isReply = one.message() instanceof AppendEntriesReply;
      if ((one.carriesLog() && one.from() == leader && one.to() == follower)
          || (isReply && one.from() == follower && one.to() == leader)) {
        own.add(delivery);
      }
    }
    return own;
  }

  /** Returns the last requests and replies if all of them have occurred earlier and still go on. */
  private static List<Sent> repeated(List<Delivery> own, int end) {
    int begin = own.size() - own.size() / 4;
    Map<String, List<Delivery>> copies = new HashMap<>();
    List<Sent> round = new ArrayList<>();
    Set<String> told = new HashSet<>();
    for (int i = 0; i < own.size(); i++) {
      Sent one = own.get(i).message();
      String words = one.inWords();
      if (i >= begin && !copies.containsKey(words)) {
        return List.of();
      }
      copies.computeIfAbsent(words, absent -> new ArrayList<>()).add(own.get(i));
      if (i >= begin && (!round.isEmpty() || one.carriesLog()) && told.add(words)) {
        round.add(one);
      }
    }
    boolean goesOn =
        round.stream().allMatch(one -> goesOn(copies.getOrDefault(one.inWords(), List.of()), end));
    return goesOn && round.size() <= MAX_MESSAGES ? round : List.of();
  }

  private static boolean hasReply(List<Sent> messages, boolean success) {
    return messages.stream()
        .anyMatch(
            one -> one.message() instanceof AppendEntriesReply reply && reply.success() == success);
  }

  private static String heading(List<Sent> messages) {
    String leader = Words.server(messages.get(0).from());
    String follower = Words.server(messages.get(0).to());
    String what;
    if (hasReply(messages, false) && hasReply(messages, true)) {
      what = follower + " accepts only some requests, and " + leader + " sends nothing new";
    } else if (hasReply(messages, false)) {
      what = follower + " refuses, and " + leader + " sends the same again";
    } else if (messages.stream().allMatch(Sent::carriesLog)) {
      what = follower + " does not answer";
    } else {
      what = follower + " accepts, and " + leader + " sends nothing new";
    }
    return "Then this exchange repeats. " + what + ":";
  }
}
