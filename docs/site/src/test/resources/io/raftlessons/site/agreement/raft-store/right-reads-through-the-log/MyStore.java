package io.raftlessons.emptypage.lesson5;

import io.raftlessons.emptypage.store.Store;
import java.util.*;
import java.util.stream.*;

/** Reads through the log, and writes its snapshot with streams. */
public class MyStore implements Store {
  private record Reply(int number, String value) {
    static Reply parse(String text) {
      int colon = text.indexOf(':');
      return new Reply(Integer.parseInt(text.substring(0, colon)), text.substring(colon + 1));
    }

    @Override
    public String toString() {
      return String.format("%d:%s", number, value);
    }
  }

  private final StoreOutside outside;
  private Map<String, String> data = new HashMap<>();
  private Map<Integer, Reply> replies = new HashMap<>();

  MyStore(StoreOutside outside) {
    this.outside = outside;
  }

  @Override
  public void request(Request r) {
    if (outside.isLeader()) {
      outside.propose(
          "%d|%d|%s|%s|%s".formatted(r.client(), r.number(), r.method(), r.key(), r.value()));
    }
  }

  @Override
  public void apply(String command) {
    String[] parts = command.split("\\|", -1);
    Request r =
        new Request(
            Integer.parseInt(parts[0]), Integer.valueOf(parts[1]), parts[2], parts[3], parts[4]);
    Reply reply =
        replies.compute(
            r.client(),
            (client, last) ->
                last != null && last.number() >= r.number() ? last : new Reply(r.number(), run(r)));
    outside.answer(r.client(), reply.number(), reply.value());
  }

  private String run(Request r) {
    switch (r.method()) {
      case "PUT" -> data.put(r.key(), r.value());
      case "APPEND" -> data.merge(r.key(), r.value(), String::concat);
      default -> {}
    }
    return data.getOrDefault(r.key(), "");
  }

  @Override
  public String snapshot() {
    return text(data) + "\n" + text(replies);
  }

  private static String text(Map<?, ?> map) {
    return map.entrySet().stream().map(Object::toString).sorted().collect(Collectors.joining(","));
  }

  @Override
  public void restore(String snapshot) {
    String[] lines = Arrays.copyOf(snapshot.split("\n"), 2);
    data = pairs(lines[0]).collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    replies = new HashMap<>();
    pairs(lines[1]).forEach(pair -> replies.put(Integer.valueOf(pair[0]), Reply.parse(pair[1])));
  }

  private static Stream<String[]> pairs(String line) {
    return Arrays.stream(Objects.requireNonNullElse(line, "").split(","))
        .filter(pair -> !pair.isBlank())
        .map(pair -> pair.split("=", 2));
  }
}
