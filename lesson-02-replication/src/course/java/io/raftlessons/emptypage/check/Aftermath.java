package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.check.Move.Kind;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Continues the story of a mistake with random moves. A walk's plan often repairs a mistake before
 * it does harm, so the search tries many short continuations from the same mistake.
 */
final class Aftermath {
  private static final int MAX_STEPS = 14;

  /** The average number of continuations per check of progress. Such a check takes long. */
  private static final int CALM_EVERY = 8;

  private final Group group;
  private final SplittableRandom random;
  private final Goal goal;
  private final int size;
  private int lastId;

  private Aftermath(Group group, SplittableRandom random) {
    this.group = group;
    this.random = random;
    goal = group.referee.goal;
    size = group.referee.size();
    group.moves.forEach(move -> lastId = Math.max(lastId, move.id()));
  }

  /**
   * Plays the moves of a failed group in a new one, and goes on until a harm or for a few steps.
   */
  static Group play(Group mistaken, SplittableRandom random) {
    Referee referee = mistaken.referee;
    return Group.untilHarm(referee.implementation, referee.goal, referee.size(), null)
        .run(
            group -> {
              mistaken.moves.forEach(group::play);
              new Aftermath(group, random).goOn();
            });
  }

  private void goOn() {
    int side = anyServers();
    for (int steps = random.nextInt(MAX_STEPS); steps > 0; steps--) {
      side = random.nextInt(3) == 0 ? anyServers() : side;
      int server = random.nextInt(size);
      int first = group.sent.size();
      act(server);
      int end = first + random.nextInt(12 * size);
      for (int i = first; i < Math.min(end, group.sent.size()); i++) {
        Sent message = group.sent.get(i);
        if (Group.contains(side, message.from()) == Group.contains(side, message.to())) {
          play(Kind.DELIVER, message.to(), message);
        }
      }
    }
    if (random.nextInt(CALM_EVERY) == 0) {
      int stopped = anyServers();
      play(Kind.CALM, Rounds.isProgressDue(group.referee, stopped) ? stopped : 0, null);
    }
  }

  private void act(int server) {
    int choice = random.nextInt(8);
    int sent = group.sent.size();
    if (choice == 0 && goal.hasCrashes()) {
      play(Kind.RESTART, server, null);
    } else if (choice == 1 && sent > 0) {
      Sent late = group.sent.get(sent - 1 - random.nextInt(1 + random.nextInt(sent)));
      play(Kind.DELIVER, late.to(), late);
    } else if (choice == 2 || !group.isLeader(server) || !goal.hasCommands()) {
      play(Kind.TIMER, server, null);
    } else if (goal.hasStore()) {
      Request request =
          new Request(
              random.nextInt(Clients.COUNT),
              0,
              choice < 6 ? "GET" : "APPEND",
              "a",
              Clients.NEW_VALUE);
      play(Kind.REQUEST, server, new Move.Submission(request, Move.Choice.CURRENT, false));
    } else {
      play(Kind.PROPOSE, server, null);
    }
  }

  private int anyServers() {
    return random.nextInt(1 << size);
  }

  private void play(Kind kind, int server, Move.@Nullable Detail detail) {
    group.play(new Move(++lastId, kind, server, detail));
  }
}
