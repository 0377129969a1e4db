package io.raftlessons.emptypage.lab;

import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Referee;
import io.raftlessons.emptypage.check.Words;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.script.Server;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The parts that all servers of one play share: the referee, and the list of the requests. */
final class PlayedGroup implements Server.Factory {
  final Goal goal;

  private final Implementation implementation;

  /** The copies and answers of each request, in the order in which the requests were first sent. */
  private final Map<Request, List<String>> events = new LinkedHashMap<>();

  /** The referee; null until the first server starts. */
  private @Nullable Referee referee;

  PlayedGroup(Implementation implementation, Goal goal) {
    this.implementation = implementation;
    this.goal = goal;
  }

  @Override
  public Server create(Consumer<String> told) {
    return new PlayedServer(this);
  }

  Referee referee(int size) {
    if (referee == null) {
      referee = new Referee(implementation, goal, size);
    }
    return referee;
  }

  void sent(int server, Request request) {
    add(request, "sent to " + Words.server(server));
  }

  void answered(int server, Request request, String value, boolean isLost) {
    add(request, Words.server(server) + " answers \"" + value + (isLost ? "\" (lost)" : "\""));
  }

  /** Adds an event, unless it repeats the last one. A waiting client retries many times. */
  private void add(Request request, String event) {
    List<String> earlier = events.computeIfAbsent(request, absent -> new ArrayList<>());
    if (earlier.isEmpty() || !earlier.get(earlier.size() - 1).equals(event)) {
      earlier.add(event);
    }
  }

  @Override
  public List<String> clientRequests() {
    List<String> lines = new ArrayList<>();
    events.forEach(
        (request, all) -> lines.add(Words.request(request) + ": " + String.join("; ", all)));
    return lines;
  }
}
