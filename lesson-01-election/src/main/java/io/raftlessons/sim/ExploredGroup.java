package io.raftlessons.sim;

import io.raftlessons.core.Effect.RoleChanged;
import io.raftlessons.core.Effects;
import io.raftlessons.core.Electorate;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.TermRule;
import io.raftlessons.election.Election;
import io.raftlessons.wire.Envelope;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The servers of an {@link Exploration} and the messages between them, after a sequence of choices.
 */
final class ExploredGroup
    implements ExploredServer.Watcher, StateSearch.State<ExploredGroup.Choice> {
  /** The kinds of choices. */
  enum Act {
    /** A message arrives. */
    DELIVER,
    /** A message arrives at a server that has not heard a leader for a minimum election timeout. */
    DELIVER_LATE,
    /** A message arrives, and a copy of it stays in flight. */
    COPY,
    /** A server receives nothing for so long that its timer expires. */
    TIMEOUT,
    /** A disk finishes its oldest write. */
    WRITE,
    /** A server crashes, which loses everything that is not on disk, and starts again. */
    CRASH
  }

  /**
   * One possible next event.
   *
   * @param which the position of the message among those in flight, or the position of the server
   */
  record Choice(Act act, int which) {}

  private final List<String> ids;
  private final List<ExploredServer> servers = new ArrayList<>();
  private final List<Envelope> flight = new ArrayList<>();
  private final ReachCounters reach = new ReachCounters();
  private final ElectionChecks checks = new ElectionChecks(reach);
  private final @Nullable Trace trace;

  /** How many timeouts, crashes, messages and copies the scope still allows. */
  private int timeouts;

  private int crashes;
  private int messages;
  private int copies;

  /** How many choices were made. */
  private int made;

  ExploredGroup(Exploration.Scope scope, Election.Factory factory, @Nullable Trace trace) {
    this.trace = trace;
    ids = ElectionScenario.ids(scope.servers());
    timeouts = scope.timeouts();
    crashes = scope.crashes();
    messages = scope.messages();
    copies = scope.copies();
    Electorate electorate = Electorate.fixed(ids);
    for (String id : ids) {
      RaftConfig config = RaftConfig.builder(id).preVote(scope.preVote()).build();
      servers.add(new ExploredServer(config, electorate, factory, this));
    }
    servers.forEach(ExploredServer::start);
  }

  /**
   * Returns the possible next events in a fixed order. The servers differ only in their names, so
   * the first event may be limited to n1.
   */
  @Override
  public List<Choice> choices() {
    List<Choice> choices = new ArrayList<>();
    for (int i = 0; i < flight.size() && messages > 0; i++) {
      Envelope message = flight.get(i);
      if (flight.indexOf(message) == i) {
        choices.add(new Choice(Act.DELIVER, i));
        if (asksForVote(message) && !receiver(message).leads() && receiver(message).sticky()) {
          choices.add(new Choice(Act.DELIVER_LATE, i));
        }
        if (copies > 0) {
          choices.add(new Choice(Act.COPY, i));
        }
      }
    }
    for (int i = 0; i < (made == 0 ? 1 : servers.size()); i++) {
      if (timeouts > 0) {
        choices.add(new Choice(Act.TIMEOUT, i));
      }
      if (servers.get(i).writes()) {
        choices.add(new Choice(Act.WRITE, i));
      }
      if (crashes > 0) {
        choices.add(new Choice(Act.CRASH, i));
      }
    }
    return choices;
  }

  private static boolean asksForVote(Envelope message) {
    return message.hasPreVote() || message.hasRequestVote();
  }

  private ExploredServer receiver(Envelope message) {
    return servers.get(ids.indexOf(message.getTo()));
  }

  /**
   * Makes the choice happen.
   *
   * @throws Violation if the event breaks a rule
   */
  @Override
  public void make(Choice choice) {
    made++;
    try {
      switch (choice.act()) {
        case DELIVER -> deliver(flight.remove(choice.which()));
        case DELIVER_LATE -> {
          Envelope message = flight.remove(choice.which());
          note(Trace.Kind.FAULT, message.getTo(), null, "hears no leader for a while");
          receiver(message).pass();
          deliver(message);
        }
        case COPY -> {
          copies--;
          deliver(flight.get(choice.which()));
        }
        case TIMEOUT -> {
          timeouts--;
          note(Trace.Kind.FAULT, ids.get(choice.which()), null, "times out");
          servers.get(choice.which()).timeOut();
        }
        case WRITE -> {
          note(Trace.Kind.FAULT, ids.get(choice.which()), null, "finishes a write");
          servers.get(choice.which()).finishWrite();
        }
        case CRASH -> crash(servers.get(choice.which()));
      }
    } catch (IllegalStateException contradiction) {
      Violation broken = new Violation("NoServerStops", String.valueOf(contradiction.getMessage()));
      broken.initCause(contradiction);
      throw broken;
    }
    flight.removeIf(this::isObsolete);
  }

  private void deliver(Envelope message) {
    if (messages < Exploration.Scope.ALL) {
      messages--;
    }
    note(Trace.Kind.RECEIVE, message.getTo(), message, "");
    receiver(message).receive(message);
  }

  private void crash(ExploredServer server) {
    crashes--;
    if (server.writes()) {
      reach.count("crash during a write");
    }
    if (server.leads()) {
      reach.count("leader crashed");
    }
    note(Trace.Kind.CRASH, server.id(), null, "crashes and starts");
    server.restart();
    checks.crashed(server.id());
    server.start();
  }

  /**
   * Returns whether a message can no longer change anything, whatever happens next. There are two
   * such cases. In the first, the term rule drops the message because of the term that its receiver
   * has on disk. In the second, the message can only raise the term of its receiver, and the
   * receiver already has that term on disk. A granted vote belongs to the second case as soon as
   * its candidate has stopped campaigning, because a server campaigns only once per term.
   */
  private boolean isObsolete(Envelope message) {
    ExploredServer receiver = receiver(message);
    long term = receiver.durable().getCurrentTerm();
    boolean onlyTellsTerm =
        switch (message.getBodyCase()) {
          case APPEND_ENTRIES_REPLY -> true;
          case PRE_VOTE_REPLY -> !message.getPreVoteReply().getGranted();
          case REQUEST_VOTE_REPLY ->
              !message.getRequestVoteReply().getGranted()
                  || !receiver.campaignsIn(message.getTerm());
          default -> false;
        };
    return TermRule.of(message, term) == TermRule.Verdict.IGNORE
        || (onlyTellsTerm && message.getTerm() <= term);
  }

  @Override
  public void stepped(ExploredServer server, Object input, Effects effects) {
    checks.stepped(server.id(), server.core(), input, effects);
    for (RoleChanged change : effects.of(RoleChanged.class)) {
      note(Trace.Kind.ROLE, server.id(), null, Trace.text(change));
    }
  }

  @Override
  public void leaves(Envelope message) {
    note(Trace.Kind.SEND, message.getFrom(), message, "");
    flight.add(message);
    checks.sent(message);
  }

  private void note(Trace.Kind kind, String server, @Nullable Envelope message, String text) {
    if (trace != null) {
      trace.add(new Trace.Event(made, 0, server, kind, message, text));
    }
  }

  @Override
  public ReachCounters reach() {
    return reach;
  }

  /** Returns everything that can influence the future, as canonical text. */
  @Override
  public String describe() {
    StringBuilder text = new StringBuilder(600);
    servers.forEach(server -> server.describe(text));
    TreeMap<String, Integer> sorted = new TreeMap<>();
    for (Envelope m : flight) {
      sorted.merge(ExploredServer.describe(m), 1, Integer::sum);
    }
    text.append(sorted).append('\n');
    checks.describe(text);
    text.append(" left: ").append(timeouts).append(' ').append(crashes);
    return text.append(' ').append(messages).append(' ').append(copies).toString();
  }
}
