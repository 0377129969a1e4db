package io.raftlessons.emptypage.lab;

import io.raftlessons.core.CoreFixture;
import io.raftlessons.core.RaftConfig;
import io.raftlessons.course.trace.DescribedStep;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.check.BrokenRule;
import io.raftlessons.emptypage.check.Disk;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Messages;
import io.raftlessons.emptypage.check.Referee;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.WatchedServer;
import io.raftlessons.emptypage.check.Words;
import io.raftlessons.emptypage.snapshots.SnapshotServer.InstallSnapshot;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.store.ReadServer.Probe;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.runtime.Host;
import io.raftlessons.script.Actor;
import io.raftlessons.script.Server;
import io.raftlessons.sim.Violation;
import io.raftlessons.wire.Envelope;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The student's server in {@code ./lab play}, under the same referee as in the checker. */
final class PlayedServer implements Server {
  private final PlayedGroup group;

  /** The server since its last start; null before the first one. */
  private @Nullable Running running;

  PlayedServer(PlayedGroup group) {
    this.group = group;
  }

  @Override
  public void start(RaftConfig config, Collection<String> voters, Host host, Actor actor) {
    List<String> names = List.copyOf(voters);
    Running started =
        new Running(
            group, group.referee(names.size()), names.indexOf(config.localId()), host, actor);
    running = started;
    started.step("start", () -> started.referee.start(started.id, started));
    host.transport()
        .handle(
            envelope ->
                host.loop("raft")
                    .execute(() -> started.receive(names.indexOf(envelope.getFrom()), envelope)));
    started.scheduleTick();
  }

  @Override
  public void storeTerm(long currentTerm) {
    throw new UnsupportedOperationException("this play has no command that sets a term");
  }

  static Running of(Actor actor) {
    return Objects.requireNonNull(((PlayedServer) actor.server()).running);
  }

  /** Returns a broken rule in the form that the page shows. */
  static Violation violation(BrokenRule broken) {
    return new Violation(broken.rule().sentence(), String.valueOf(broken.getMessage()));
  }

  /** Wraps a {@link Message}, an {@link InstallSnapshot} or a {@link Probe}. */
  static Envelope envelope(int from, int to, Object message) {
    Envelope.Builder envelope;
    if (message instanceof InstallSnapshot request) {
      envelope = Envelopes.wrap(request);
    } else if (message instanceof Probe probe) {
      envelope = Envelopes.wrap(probe);
    } else {
      envelope = Envelopes.wrap((Message) message);
    }
    return envelope.setFrom(Words.server(from)).setTo(Words.server(to)).build();
  }

  private static Object unwrap(Envelope envelope) {
    if (Envelopes.isSnapshot(envelope)) {
      return Envelopes.unwrapSnapshot(envelope);
    }
    return Envelopes.isProbe(envelope)
        ? Envelopes.unwrapProbe(envelope)
        : Envelopes.unwrap(envelope);
  }

  /** A server from one start to the next crash. */
  static final class Running implements Referee.Listener {
    /** The input of a step that receives a message which the diagram does not show. */
    private static final String HIDDEN = "hidden message";

    /** The rules that a leader breaks if it adopts a higher term and goes on leading. */
    private static final Set<Rule> RULES_OF_LEADING =
        Set.of(
            Rule.ELECTION_SAFETY,
            Rule.HIGHER_TERM,
            Rule.LEADER_HAS_MAJORITY,
            Rule.LEADER_HAS_MAJORITY_OF_VOTERS);

    final Goal goal;
    final Referee referee;
    final int id;

    /** The driver that carries this server's messages while time passes; otherwise null. */
    @Nullable StageDriver driver;

    /** Whether a step that the diagram does not show has changed the state since the last one. */
    private boolean changedUnseen;

    private final PlayedGroup group;
    private final Host host;
    private final Actor actor;

    /** The messages and the other effects of the current step. */
    private final List<Envelope> sent = new ArrayList<>();

    private final List<String> done = new ArrayList<>();

    /**
     * The role that the page shows. The interface tells only a leader, so messages tell the rest.
     */
    private String role = "FOLLOWER";

    /** The highest term that this server has sent or saved. */
    private int term;

    /** The sender of the last AppendEntries of the current term, or "-". */
    private String leader = "-";

    private Running(PlayedGroup group, Referee referee, int id, Host host, Actor actor) {
      this.group = group;
      goal = group.goal;
      this.referee = referee;
      this.id = id;
      this.host = host;
      this.actor = actor;
      term = referee.saved(id).currentTerm();
    }

    WatchedServer watched() {
      return referee.server(id);
    }

    void tick() {
      step("time", () -> watched().tick());
    }

    /** Sets the timer by which this server ticks while the command {@code run} lets time run. */
    private void scheduleTick() {
      host.loop("raft")
          .schedule(
              StageDriver.TICK_MILLIS * CoreFixture.MS,
              () -> {
                tick();
                scheduleTick();
              });
    }

    void propose(String command) {
      step("propose", () -> watched().propose(command));
    }

    void addVoter(int member) {
      call("is asked to add " + Words.server(member), () -> watched().addVoter(member));
    }

    void removeServer(int member) {
      call("is asked to remove " + Words.server(member), () -> watched().removeServer(member));
    }

    void compact(int index) {
      call("is asked to compact up to index " + index, () -> watched().compact(index));
    }

    void sendSnapshot(int to) {
      call("has its snapshot sent", () -> watched().sendSnapshot(to));
    }

    void request(Request request, boolean answerIsLost) {
      group.sent(id, request);
      call(
          "gets the request " + Words.request(request),
          () -> watched().request(request, answerIsLost));
    }

    private void call(String label, Runnable call) {
      step(
          "call",
          () -> {
            done.add(label);
            call.run();
          });
    }

    private void receive(int from, Envelope envelope) {
      receive(from, unwrap(envelope), envelope);
    }

    void receiveHidden(int from, Object message) {
      receive(from, message, HIDDEN);
    }

    private void receive(int from, Object message, Object input) {
      int termBefore = term;
      if (Messages.isFromLeader(message) && Messages.term(message) >= term) {
        follow(Words.server(from));
        step(input, () -> watched().receive(from, message));
        return;
      }
      if (Messages.term(message) > term && !goal.hasChanges()) {
        follow("-");
      }
      step(
          input,
          () -> {
            watched().receive(from, message);
            // From stage 4 on, a server may ignore a higher term, so only its reaction tells.
            if (term > termBefore && goal.hasChanges()) {
              follow("-");
            }
          });
    }

    private void follow(String server) {
      role = "FOLLOWER";
      leader = server;
    }

    void leaveDriver() {
      driver = null;
      if (changedUnseen && !actor.isDown()) {
        note("has more events that are not shown");
      }
    }

    /** Shows a step that only has a label and the present state. */
    void note(String label) {
      step(goal.hasChanges() ? "call" : "time", () -> done.add(label));
    }

    private void step(Object input, Runnable call) {
      sent.clear();
      done.clear();
      if (input.equals("start")) {
        done.add("starts: term " + term); // the page recognizes a start by this label
      }
      String before = role;
      boolean led = !input.equals("start") && watched().isLeader();
      int termBefore = term;
      boolean breaksRule = false;
      boolean hasSteppedDown = false;
      try {
        call.run();
      } catch (BrokenRule broken) {
        breaksRule = true;
        // A broken rule ends the call before the referee asks the server whether it still leads.
        hasSteppedDown = led && term > termBefore && !RULES_OF_LEADING.contains(broken.rule());
        throw violation(broken);
      } finally {
        boolean leads = watched().isLeader() && !hasSteppedDown;
        role = leads ? "LEADER" : role.equals("LEADER") ? "FOLLOWER" : role;
        if (goal.hasChanges() && role.equals("LEADER") != led) {
          done.add(led ? "steps down" : "leads term " + term);
        }
        boolean changed = !done.isEmpty() || !role.equals(before);
        boolean routine = input.equals("time") || input.equals(HIDDEN);
        boolean hasRoom = driver == null || !driver.isDiagramFull();
        if (breaksRule || !routine || !sent.isEmpty() || (changed && hasRoom)) {
          show(input);
        } else {
          changedUnseen |= changed;
        }
      }
    }

    private void show(Object input) {
      if (input.equals(HIDDEN)) {
        done.add(0, "receives a message that is not shown");
      }
      changedUnseen = false;
      actor.stepped(
          new DescribedStep(input, state(), List.copyOf(done), List.copyOf(sent), Set.of()));
      sent.forEach(host.transport()::send);
    }

    /**
     * Returns the fields that the page shows. The vote and the log are known only if they are
     * saved, and the commit index only as far as entries are applied.
     */
    private String state() {
      Saved saved = referee.saved(id);
      String persistent =
          saved.currentTerm() == 0 && term > 0 ? "currentTerm=" + term : Words.saved(saved);
      if (goal.hasChanges()) {
        persistent = StoryWording.fields(referee.disk(id), term);
      }
      int applied = watched().lastApplied();
      return String.format(
          "role=%s %s leader=%s commitIndex=%s lastApplied=%s persisted=%s",
          role,
          persistent,
          role.equals("FOLLOWER") ? leader : "-",
          applied,
          applied,
          saved.log().size());
    }

    @Override
    public void sent(int to, Object message) {
      term = Math.max(term, Messages.term(message));
      if (message instanceof RequestVote) {
        role = "CANDIDATE";
        leader = "-";
      }
      Envelope envelope = driver == null ? envelope(id, to, message) : driver.send(id, to, message);
      if (envelope != null) {
        sent.add(envelope);
      }
    }

    @Override
    public void saved(Disk before, Disk disk) {
      term = Math.max(term, disk.whole().currentTerm());
      String change = goal.hasChanges() ? StoryWording.change(before, disk) : Words.disk(disk);
      if (!disk.equals(before) && !change.isEmpty()) {
        done.add("writes " + change);
      }
    }

    @Override
    public void savesSnapshot(Snapshot snapshot) {
      done.add("writes " + StoryWording.snapshot(snapshot));
    }

    @Override
    public void restored(Snapshot snapshot) {
      if (snapshot.index() > 0) {
        done.add("restores " + StoryWording.snapshot(snapshot));
      }
    }

    @Override
    public void answered(Request request, String value, boolean isLost) {
      group.answered(id, request, value, isLost);
      done.add(Words.answer(request, value, isLost));
    }

    @Override
    public void applied(int index, Entry entry) {
      done.add("applies " + Words.entry(index, entry));
    }
  }
}
