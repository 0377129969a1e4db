package io.raftlessons.script;

import io.raftlessons.script.Situation.MessageInFlight;
import io.raftlessons.wire.Envelope;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Messages that were sent and not yet delivered, in the order in which they were sent. */
final class MessagesInFlight {
  /** A message, and the time in nanoseconds at which it was sent. */
  record Sent(Envelope message, long at) {}

  private final List<Sent> messages = new ArrayList<>();

  /** The messages that a cut link has lost within the latency before the newest of them. */
  private final List<Sent> cutOff = new ArrayList<>();

  void add(Envelope message, long now) {
    messages.add(new Sent(message, now));
  }

  /** Notes a message that a cut link loses, so that a page can show how it is lost. */
  void addCutOff(Envelope message, long now) {
    cutOff.removeIf(sent -> sent.at() + RunningTime.LATENCY < now);
    cutOff.add(new Sent(message, now));
  }

  /** Returns the last messages that cut links have lost. They have no place. */
  List<MessageInFlight> cutOff() {
    return cutOff.stream().map(sent -> new MessageInFlight("", sent.message(), sent.at())).toList();
  }

  Optional<Sent> oldest() {
    return messages.isEmpty() ? Optional.empty() : Optional.of(messages.get(0));
  }

  /**
   * Removes a message that is no longer in flight. Several messages in flight can be equal, so this
   * method compares the objects.
   */
  void take(Envelope message) {
    for (int i = 0; i < messages.size(); i++) {
      if (messages.get(i).message() == message) {
        messages.remove(i);
        return;
      }
    }
    throw new IllegalStateException("not in flight: " + message);
  }

  /** Returns the first matching message; empty if there is none. */
  Optional<Envelope> first(Predicate<Envelope> which) {
    return messages.stream().map(Sent::message).filter(which).findFirst();
  }

  List<Envelope> matching(Predicate<Envelope> which) {
    return messages.stream().map(Sent::message).filter(which).toList();
  }

  /**
   * Returns the messages that a command selects: all of them, those of a link, or a single one of a
   * link.
   */
  List<Envelope> chosen(Stage stage, Command command) {
    if (command.args().equals(List.of("all"))) {
      return matching(message -> true);
    }
    Link link = Link.of(stage, command);
    List<Envelope> chosen = matching(link::carries);
    if (chosen.isEmpty()) {
      throw command.error("no such message is in flight");
    }
    if (command.args().size() == 3) {
      return chosen;
    }
    int place = place(command, chosen.size());
    if (place < 1 || place > chosen.size()) {
      throw command.error("only " + chosen.size() + " such messages are in flight");
    }
    return List.of(chosen.get(place - 1));
  }

  private static int place(Command command, int last) {
    return switch (command.arg(3)) {
      case "first" -> 1;
      case "last" -> last;
      default -> {
        if (!command.arg(3).matches("\\d{1,6}")) {
          throw command.error("expected first, last or a number, but found " + command.arg(3));
        }
        yield Integer.parseInt(command.arg(3));
      }
    };
  }

  /** Returns all messages, each with the words that select it in a command. */
  List<MessageInFlight> placed() {
    Map<String, Integer> sizes = new LinkedHashMap<>();
    messages.forEach(sent -> sizes.merge(link(sent.message()), 1, Integer::sum));
    Map<String, Integer> seen = new LinkedHashMap<>();
    List<MessageInFlight> placed = new ArrayList<>();
    for (Sent sent : messages) {
      String link = link(sent.message());
      int place = seen.merge(link, 1, Integer::sum);
      placed.add(
          new MessageInFlight(
              sizes.get(link) == 1 ? link : link + " " + place, sent.message(), sent.at()));
    }
    return placed;
  }

  private static String link(Envelope message) {
    return message.getFrom() + " > " + message.getTo();
  }
}
