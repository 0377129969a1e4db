package io.raftlessons.course.story;

import io.raftlessons.script.Commands;
import io.raftlessons.script.QuietRun;
import io.raftlessons.wire.Envelope;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/**
 * Makes random moves with a group of servers. Single random deliveries rarely elect a leader, so a
 * walk consists of whole elections and exchanges. A broken rule ends the walk with a {@link
 * io.raftlessons.sim.Violation}.
 */
final class Walk {
  /** The minimum election timeout. Before it has passed, a follower of a leader refuses to vote. */
  private static final String FORGET_LEADER = "wait 150";

  /** The number of deliveries after which two servers have usually nothing more to say. */
  private static final int WHOLE_EXCHANGE = 10;

  /** A kind of step of {@link #mixed}, with its usual frequency and the command that it needs. */
  private enum Kind {
    CAMPAIGN(4, "timeout"),
    TIMEOUT(2, "timeout"),
    DELIVER(6, "deliver"),
    ROUND_TRIP(6, "deliver"),
    EXCHANGE(6, "deliver"),
    LOSE(2, "deliver"),
    DUPLICATE(1, "duplicate"),
    HEARTBEAT(3, "heartbeat"),
    CRASH(2, "crash"),
    PROPOSE(3, "propose"),
    READ(2, "read"),
    CHANGE(4, "remove"),
    TRANSFER(1, "transfer");

    private final int weight;
    private final String command;

    Kind(int weight, String command) {
      this.weight = weight;
      this.command = command;
    }
  }

  private final Attempt attempt;
  private final QuietRun run;
  private final Commands commands;
  private final SplittableRandom random;
  private final List<String> servers;
  private final Set<String> slowDisks = new HashSet<>();

  /** The messages that this walk never delivers. A story needs no command to lose a message. */
  private final Set<Envelope> lost = Collections.newSetFromMap(new IdentityHashMap<>());

  /** The number of proposals and reads so far. Each of them has its number in its name. */
  private int requests;

  Walk(Attempt attempt, Commands commands, SplittableRandom random) {
    this.attempt = attempt;
    this.commands = commands;
    this.random = random;
    run = attempt.run();
    servers = run.servers();
    if (commands.has("one-entry-messages") && oneIn(3)) {
      servers.forEach(id -> make("one-entry-messages " + id));
    }
    if (oneIn(3)) {
      for (String id : servers) {
        if (oneIn(2) && make("slow " + id)) {
          slowDisks.add(id);
        }
      }
    }
  }

  /** Makes steps of all kinds. Each walk prefers other kinds, and omits some (swarm testing). */
  void mixed(int length) {
    List<Kind> kinds = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      int factor = kind == Kind.CAMPAIGN ? 1 + random.nextInt(2) : random.nextInt(3);
      if (commands.has(kind.command)) {
        kinds.addAll(Collections.nCopies(kind.weight * factor, kind));
      }
    }
    for (int i = 0; i < 4 * length && attempt.moves().size() < length; i++) {
      step(any(kinds));
    }
  }

  /** Elects a few leaders in turn. Each does a part of its work, which makes the logs differ. */
  void leaders() {
    for (int terms = 3 + random.nextInt(3); terms > 0; terms--) {
      String elected = any(servers);
      if (run.leads(elected)) {
        crashAndRestart(elected);
      } else if (oneIn(4)) {
        crashAndRestart(any(servers));
      }
      campaign(elected);
      for (int steps = random.nextInt(6); steps > 0 && run.leads(elected); steps--) {
        String other = any(servers);
        lead(run.leads(other) && oneIn(3) ? other : elected); // a deposed leader may not know it
      }
    }
  }

  private void lead(String leader) {
    switch (random.nextInt(commands.has("remove") ? 12 : 9)) {
      case 0, 1 -> request(Kind.PROPOSE, leader);
      case 2 -> request(Kind.READ, leader);
      case 3 -> request(Kind.HEARTBEAT, leader);
      case 4 -> step(oneIn(2) ? Kind.DELIVER : Kind.ROUND_TRIP);
      case 9, 10, 11 -> request(Kind.CHANGE, leader);
      default ->
          exchange(
              leader,
              any(others(leader)),
              any(List.of(2, 4, WHOLE_EXCHANGE, WHOLE_EXCHANGE)),
              message -> message.hasAppendEntries() || message.hasAppendEntriesReply());
    }
  }

  private void step(Kind kind) {
    String id = any(servers);
    List<String> leaders = servers.stream().filter(run::leads).toList();
    switch (kind) {
      case CAMPAIGN -> {
        if (leaders.isEmpty() || oneIn(2)) {
          campaign(id);
        }
      }
      case TIMEOUT -> make("timeout " + id);
      case CRASH -> crashAndRestart(id);
      case LOSE -> lost.addAll(messages(message -> concerns(message, id)));
      case DELIVER, ROUND_TRIP, EXCHANGE, DUPLICATE -> transmit(kind);
      default -> {
        if (!leaders.isEmpty()) {
          request(kind, any(leaders));
        }
      }
    }
  }

  private void request(Kind kind, String leader) {
    switch (kind) {
      case PROPOSE -> make("propose " + leader + " x" + ++requests);
      case READ -> make("read " + leader + " r" + ++requests);
      case CHANGE -> make((oneIn(4) ? "add " : "remove ") + leader + " " + any(servers));
      case TRANSFER -> make("transfer " + leader + " " + any(servers));
      default -> make("heartbeat " + leader);
    }
  }

  private void transmit(Kind kind) {
    List<Envelope> all = messages(message -> true);
    if (all.isEmpty()) {
      return;
    }
    Envelope recent = any(all.subList(Math.max(0, all.size() - 4), all.size()));
    switch (kind) {
      case ROUND_TRIP -> {
        int before = run.messages().size();
        deliver(recent);
        if (run.messages().size() == before) {
          deliver(run.messages().get(before - 1));
        }
      }
      case EXCHANGE -> exchange(recent.getFrom(), recent.getTo(), WHOLE_EXCHANGE, message -> true);
      case DUPLICATE -> {
        attempt.make(new Move("duplicate", recent));
        deliver(recent);
      }
      default -> deliver(any(all));
    }
  }

  /** Lets a server ask the smallest majority for votes. The other servers hear nothing of it. */
  private void campaign(String id) {
    List<String> voters = new ArrayList<>(others(id));
    while (voters.size() > servers.size() / 2) {
      voters.remove(random.nextInt(voters.size()));
    }
    make(FORGET_LEADER);
    // The first timeout may only teach the server the current term.
    for (int timeouts = 0; timeouts < 2 && !run.leads(id); timeouts++) {
      Set<Envelope> older = Collections.newSetFromMap(new IdentityHashMap<>());
      older.addAll(run.messages());
      make("timeout " + id);
      maybeSync(id);
      for (int round = 0; round < 2; round++) { // pre-votes, then votes
        for (String voter : voters) {
          exchange(id, voter, WHOLE_EXCHANGE, m -> !m.hasAppendEntries() && !older.contains(m));
        }
      }
    }
  }

  /** Delivers up to {@code most} of the matching messages between two servers, oldest first. */
  private void exchange(String a, String b, int most, Predicate<Envelope> which) {
    for (int i = 0; i < most; i++) {
      List<Envelope> left = messages(m -> concerns(m, a) && concerns(m, b) && which.test(m));
      if (left.isEmpty()) {
        return;
      }
      deliver(left.get(0));
    }
  }

  private void deliver(Envelope message) {
    attempt.make(new Move("deliver", message));
    maybeSync(message.getTo());
  }

  private void maybeSync(String id) {
    boolean writes = slowDisks.contains(id);
    while (writes && !oneIn(3)) {
      writes = make("sync " + id);
    }
  }

  private void crashAndRestart(String id) {
    make("crash " + id);
    make("restart " + id);
  }

  private boolean make(String command) {
    return attempt.make(new Move(command));
  }

  private List<Envelope> messages(Predicate<Envelope> which) {
    return run.messages().stream().filter(m -> !lost.contains(m) && which.test(m)).toList();
  }

  private static boolean concerns(Envelope message, String id) {
    return message.getFrom().equals(id) || message.getTo().equals(id);
  }

  private List<String> others(String id) {
    return servers.stream().filter(other -> !other.equals(id)).toList();
  }

  private boolean oneIn(int cases) {
    return random.nextInt(cases) == 0;
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
