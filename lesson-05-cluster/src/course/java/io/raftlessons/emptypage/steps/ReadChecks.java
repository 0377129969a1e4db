package io.raftlessons.emptypage.steps;

import static io.raftlessons.emptypage.steps.StoreChecks.expectAnswer;
import static io.raftlessons.emptypage.steps.StoreChecks.expectNoAnswer;

import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.check.StoreGroup;
import io.raftlessons.emptypage.store.ReadServer;
import io.raftlessons.emptypage.store.ReadServer.Probe;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.List;
import java.util.Optional;

/** The scripts for ReadIndex in chapter 12: first those for your store, and then for your Raft. */
final class ReadChecks {
  /** Ticks within which a leader sends a probe, even if that waits for the next heartbeat. */
  private static final int PROBE_TICKS = 15;

  private ReadChecks() {}

  static void storeAnswersWhenReadable(Scene scene) {
    scene.skipUnless(usesReadIndex(scene), "To begin, call outside.read for a GET.");
    StoreGroup group = StoreChecks.start(scene);
    Request get = group.newGet("k");
    group.send(new Request(1, 1, "PUT", "k", "a"));
    group.send(get);
    group.commit();
    expectAnswer(scene, group, get, "a", "the value at the time of readable (reads, rule 3)");
  }

  static void storeTellsItsReadsApart(Scene scene) {
    StoreGroup group = StoreChecks.start(scene);
    Request first = new Request(1, 1, "GET", "k", "");
    Request second = new Request(1, 2, "GET", "k", "");
    group.send(first);
    group.send(first);
    group.confirmOldestRead();
    group.send(second);
    group.confirmOldestRead();
    expectNoAnswer(scene, group, second, "because Raft has confirmed only earlier reads");
  }

  static void majorityConfirmsARead(Scene scene) {
    scene.skipUnless(usesReadIndex(scene), "Only a store with step 5 needs this step.");
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    ScriptedServer s1 = s0.peer(1);
    s0.winElection();
    s0.exchangeWith(s1);
    read(scene, s0, 7);
    expectReadable(s0, List.of(), "s0 waits for a majority (reads, rule 3).");
    s0.exchangeWith(s1);
    expectReadable(
        s0,
        List.of(7),
        "s0 sends a Probe, s1 replies, and s0 calls readable(7) once (reads, rules 1 to 3).");
  }

  static void repliesOnlyInItsTerm(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.receive(1, new AppendEntries(2, 0, 0, List.of(), 0));
    s0.receive(2, new Probe(1, 8, false));
    s0.expect(
        s0.sent(Probe.class).stream().noneMatch(reply -> reply.round() == 8),
        "s0 does not confirm a round of an old term (reads, rule 2).");
  }

  static void lateReplyConfirmsNothing(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.winElection();
    s0.exchangeWith(s0.peer(1));
    read(scene, s0, 7);
    Probe reply = replyToProbe(s0).orElse(null);
    if (reply == null) {
      scene.endWith(
          "A reply confirms only the reads that began before its probe (reads, rules 1 and 3).");
      return;
    }
    read(scene, s0, 8);
    s0.receive(1, reply);
    s0.expect(
        !s0.outside().readableIds().contains(8),
        "Read 8 waits, because that probe left before the read began (reads, rules 1 and 3).");
  }

  static void countsEachVoterOnce(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 5);
    s0.winElection();
    s0.exchangeWith(s0.peer(1), s0.peer(2));
    read(scene, s0, 7);
    Probe reply = replyToProbe(s0).orElse(null);
    if (reply == null) {
      scene.endWith("A read needs the replies of a majority of the voters (reads, rule 3).");
      return;
    }
    s0.receive(1, reply);
    s0.receive(1, reply);
    expectReadable(s0, List.of(), "s0 waits: two of five are no majority (reads, rule 3).");
    s0.receive(2, new Probe(reply.term() - 1, reply.round(), true));
    expectReadable(s0, List.of(), "s0 ignores a reply of an old term (reads, rule 2).");
  }

  static void waitsForItsNoOp(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.receive(2, new AppendEntries(1, 0, 0, List.of(new Entry(1, "")), 1));
    s0.winElection();
    read(scene, s0, 7);
    replyToProbe(s0).ifPresent(reply -> s0.receive(1, reply));
    expectReadable(
        s0, List.of(), "s0 waits until an entry of its term is committed (reads, rule 3).");
  }

  static void higherTermEndsTheReads(Scene scene) {
    ScriptedServer s0 = ScriptedServer.start(scene, 3);
    s0.winElection();
    s0.exchangeWith(s0.peer(1));
    read(scene, s0, 7);
    Probe reply = replyToProbe(s0).orElse(null);
    if (reply == null) {
      scene.endWith("A higher term ends the leader's waiting reads (reads, rules 2 and 4).");
      return;
    }
    s0.receive(1, new Probe(reply.term() + 1, reply.round(), true));
    s0.expectLeader(false, "s0 steps down at a higher term (reads, rule 2).");
    expectReadable(s0, List.of(), "s0 drops its waiting read (reads, rule 4).");
  }

  private static boolean usesReadIndex(Scene scene) {
    StoreGroup group = new StoreGroup(scene.implementation(), move -> {});
    group.send(group.newGet("k"));
    scene.forgetPrints();
    return group.hasWaitingRead();
  }

  private static void read(Scene scene, ScriptedServer server, int id) {
    server.call(
        "The store of " + server + " calls read(" + id + ").",
        raft -> {
          scene.expect(
              raft instanceof ReadServer,
              "MyRaft implements ReadServer.",
              "MyRaft does not implement it yet.");
          ((ReadServer) raft).read(id);
        });
  }

  /**
   * Waits for the leader's probe, and returns the reply of a follower. The result is empty if the
   * leader drops the read, or confirms its reads with other messages.
   */
  private static Optional<Probe> replyToProbe(ScriptedServer leader) {
    if (leader.sent(Probe.class).isEmpty()) {
      leader.tick(PROBE_TICKS);
    }
    return leader.sentTo(1, Probe.class).stream()
        .findFirst()
        .map(probe -> new Probe(probe.term(), probe.round(), true));
  }

  private static void expectReadable(ScriptedServer server, List<Integer> ids, String expected) {
    List<Integer> seen = server.outside().readableIds();
    server.expect(
        seen.equals(ids),
        expected,
        server
            + (seen.isEmpty() ? " does not call readable." : " calls readable for " + seen + "."));
  }
}
