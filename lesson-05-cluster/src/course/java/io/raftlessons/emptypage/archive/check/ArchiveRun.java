package io.raftlessons.emptypage.archive.check;

import io.raftlessons.emptypage.archive.check.ArchiveEvent.Kind;
import io.raftlessons.emptypage.archive.check.ArchiveServer.Outcome;
import io.raftlessons.emptypage.archive.check.BucketRequest.Reply;
import io.raftlessons.emptypage.check.BrokenRule;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Plays one plan of the archive. The server s0 publishes and restores, and the plan's events happen
 * at its requests. The whole operation of another server runs inside such a request, so no thread
 * is needed. After each write, the referee restores from the bucket as it is.
 */
final class ArchiveRun {
  /** The rounds in each half of a run that counts objects. An archive may keep ten snapshots. */
  private static final int ROUNDS = 12;

  /** The limit on the objects of a snapshot that rot for good, each in a round of its own. */
  private static final int MAX_ROTTING = 4;

  /** A request of s0 at which an event could have happened. */
  record Step(BucketRequest request, boolean isPublishing) {}

  /** A request that has timed out and will take effect; {@code sent} is its number. */
  private record Pending(BucketRequest request, Kind kind, int sent) {}

  final SortedMap<String, String> objects = new TreeMap<>();
  final ArchiveReferee referee;

  /** The steps so far. In a run that counts objects, only those of the last round. */
  final List<Step> steps = new ArrayList<>();

  private final Implementation implementation;
  private final ArchivePlan plan;
  private final ArchiveScript script;
  private final ArchiveRestores restores;
  private final @Nullable ArchiveNarrator narrator;
  private final ArchiveServer s0;
  private final boolean countsObjects;
  private final List<Pending> pending = new ArrayList<>();

  /** The position in the plan of the next event. */
  private int nextEvent;

  private boolean allowsEvents = true;

  /** The index that s0 is publishing; 0 during a restore. */
  private int publishing;

  /** Whether the current operation of s0 has met an event or a late request. */
  private boolean isDisturbed;

  private boolean hasOutage;
  private int otherServers;
  private int requests;
  private int digest;
  private @Nullable BrokenRule broken;

  /** Plays a plan to its end, or to the first broken rule. A narrator hears all that happens. */
  ArchiveRun(
      Implementation implementation,
      ArchivePlan plan,
      ArchiveRestores restores,
      @Nullable ArchiveNarrator narrator) {
    this.implementation = implementation;
    this.plan = plan;
    this.restores = restores;
    this.narrator = narrator;
    script = plan.script();
    countsObjects = plan.countsObjects();
    referee = new ArchiveReferee(restores);
    s0 = new ArchiveServer(implementation, Words.server(0), script.maxLength(), this::disturb);
    try {
      if (countsObjects) {
        playRounds();
      } else if (script.equals(ArchiveScript.FOLLOWING)) {
        playFollower();
      } else if (script.equals(ArchiveScript.ROTTING)) {
        playRot();
      } else {
        playScript();
      }
    } catch (BrokenRule e) {
      broken = e;
    }
  }

  @Nullable BrokenRule broken() {
    return broken;
  }

  int requests() {
    return requests;
  }

  int digest() {
    return digest;
  }

  private void playScript() {
    restore();
    for (int planned : script.indexes()) {
      int index = Math.max(planned, referee.newest() + 1);
      if (!publish(index) && script.retries()) {
        publish(index);
      }
    }
    if (script.retries() && referee.confirmed() == referee.newest()) {
      publish(referee.confirmed());
    }
    restore();
    allowsEvents = false;
    publish(referee.newest() + 1);
    deliver(Kind.LATE);
    deliver(Kind.VERY_LATE);
  }

  /** Lets s0 restore after another server has published, which makes any cache of s0 stale. */
  private void playFollower() {
    allowsEvents = false;
    script.indexes().forEach(this::publish);
    restore();
    publish(
        new ArchiveServer(implementation, Words.server(1), script.maxLength(), this::execute),
        referee.newest() + 1);
    allowsEvents = true;
    restore();
  }

  /**
   * Plays problem 1 of chapter 14, with another rotten object in each round. The events of the plan
   * hit the first publish after the rot.
   */
  private void playRot() {
    int step = script.indexes().get(0);
    for (int round = 0; round < MAX_ROTTING; round++) {
      allowsEvents = false;
      for (int i = 0; i < 3; i++) {
        publish(referee.newest() + step);
      }
      List<String> read = List.copyOf(restores.from(objects).read());
      if (round >= read.size()) {
        return;
      }
      rot(read.get(round));
      steps.clear();
      nextEvent = 0;
      allowsEvents = true;
      publish(referee.newest() + step);
      allowsEvents = false;
      publish(referee.newest() + step);
    }
  }

  private void rot(String name) {
    String damaged = Kind.LAST_CHANGED.damage(objects.getOrDefault(name, ""));
    objects.put(name, damaged);
    referee.objectRotsForGood(name, objects);
    if (narrator != null) {
      narrator.rots(name, damaged);
    }
  }

  /** Compares the most objects in the first half of the rounds with the most in the second. */
  private void playRounds() {
    int[] most = new int[2];
    List<String> atHalf = new ArrayList<>();
    for (int round = 0; round < 2 * ROUNDS; round++) {
      steps.clear();
      nextEvent = 0;
      allowsEvents = true;
      publish(Math.max(script.indexes().get(0), referee.newest() + 1));
      allowsEvents = false;
      publish(referee.newest() + 1);
      most[round / ROUNDS] = Math.max(most[round / ROUNDS], objects.size());
      if (round == ROUNDS - 1) {
        atHalf.addAll(objects.keySet());
      }
    }
    referee.loseAllDisks(objects);
    // The margin tolerates an archive that deletes in batches.
    if (most[1] > most[0] + ROUNDS / 2) {
      throw Rule.BUCKET_STAYS_SMALL.broken(
          "All snapshots have the same size, but the bucket has %s objects after half of this story, and %s at its end.%s",
          most[0], objects.size(), surplus(atHalf));
    }
  }

  /** Returns a sentence about the old objects that stay although no restore reads them, or "". */
  private String surplus(List<String> old) {
    List<String> names = new ArrayList<>(old);
    names.retainAll(objects.keySet());
    names.removeAll(restores.from(objects).read());
    if (names.isEmpty()) {
      return "";
    }
    return " Objects from the first half remain although a restore does not read them, such as "
        + BucketWords.names(names.subList(0, Math.min(3, names.size())))
        + ".";
  }

  /** Lets s0 publish, and returns whether the snapshot is confirmed. */
  private boolean publish(int index) {
    beginOperation(index);
    boolean isConfirmed = publish(s0, index);
    if (isConfirmed) {
      deliver(Kind.LATE);
    }
    return isConfirmed;
  }

  private boolean publish(ArchiveServer server, int index) {
    referee.publishBegins(index);
    if (narrator != null) {
      narrator.publishBegins(server.name, restores.snapshot(index));
    }
    Outcome outcome = server.publish(restores.snapshot(index));
    if (narrator != null) {
      narrator.ends(outcome);
    }
    // A server that runs inside a disturbed operation of s0 has met a race as well.
    referee.publishEnds(server.name, index, outcome, isDisturbed);
    loseAllDisks();
    if (plan.rots()) {
      referee.letObjectsRot(objects);
    }
    return outcome.hasReturned();
  }

  private void restore() {
    beginOperation(0);
    int due = referee.confirmed();
    if (narrator != null) {
      narrator.restoreBegins(s0.name + " restores");
    }
    Outcome outcome = s0.restore();
    if (narrator != null) {
      narrator.ends(outcome);
    }
    referee.restoreEnds(s0.name, due, outcome, isDisturbed);
  }

  private void beginOperation(int index) {
    deliver(Kind.DELAYED);
    publishing = index;
    isDisturbed = false;
    hasOutage = false;
  }

  /** Returns the reply to a request of s0, after the event that the plan has for it. */
  private Object disturb(BucketRequest request) {
    deliver(Kind.DELAYED, requests - 1);
    if (hasOutage) {
      return fail(request, Kind.OUTAGE);
    }
    Kind kind = eventAt(request);
    if (kind == null) {
      return execute(request);
    }
    isDisturbed = true;
    return switch (kind) {
      case CRASH, TIMEOUT -> fail(request, kind);
      case OUTAGE -> {
        hasOutage = true;
        yield fail(request, kind);
      }
      case DELAYED, LATE, VERY_LATE -> {
        pending.add(new Pending(request, kind, requests));
        yield fail(request, kind);
      }
      case LOST_REPLY -> {
        Object reply = fail(request, kind);
        apply(request);
        yield reply;
      }
      case FIRST_CHANGED, LAST_CHANGED, TRUNCATED, SWAPPED -> {
        BucketRequest damaged = request.withContent(kind.damage(request.content()));
        referee.writeIsDamaged(publishing, damaged);
        yield execute(request, damaged, kind);
      }
      case OLD_LEADER, SAME_INDEX, NEW_LEADER, TWO_NEW_LEADERS -> {
        race(kind);
        yield execute(request);
      }
    };
  }

  /** Returns the event that happens at a request of s0; null if none does. */
  private @Nullable Kind eventAt(BucketRequest request) {
    if (!allowsEvents) {
      return null;
    }
    steps.add(new Step(request, publishing > 0));
    if (nextEvent == plan.events().size()) {
      return null;
    }
    ArchiveEvent event = plan.events().get(nextEvent);
    if (event.at() >= steps.size()
        || !event.kind().fits(request, publishing > 0)
        || (event.kind().isDamage() && !request.changesContent(objects))) {
      return null;
    }
    // After a failed upload, new names could sort before those of the confirmed snapshot, and hide
    // behind the pages that a restore has already listed. The runs leave out this rare history.
    if (publishing == 0 && event.kind().isNewLeader() && hasMoreDigitsThanConfirmed()) {
      return null;
    }
    nextEvent++;
    return event.kind();
  }

  private boolean hasMoreDigitsThanConfirmed() {
    return ("" + referee.newest()).length() > ("" + referee.confirmed()).length();
  }

  private void race(Kind kind) {
    for (int i = 0; i < (kind == Kind.TWO_NEW_LEADERS ? 2 : 1); i++) {
      String name = Words.server(1 + otherServers++ % 2);
      publish(
          new ArchiveServer(implementation, name, script.maxLength(), this::execute),
          switch (kind) {
            case OLD_LEADER -> script.indexes().get(0) - 2;
            case SAME_INDEX -> publishing;
            default -> Math.max(script.indexes().get(0), referee.newest() + 1);
          });
    }
  }

  private Object fail(BucketRequest request, Kind kind) {
    Reply reply = kind == Kind.CRASH ? Reply.CRASH : Reply.TIMEOUT;
    record(request, reply, kind);
    return reply;
  }

  private Object execute(BucketRequest request) {
    return execute(request, request, null);
  }

  private Object execute(BucketRequest sent, BucketRequest arrived, @Nullable Kind damage) {
    Object reply = arrived.apply(objects, script.pageSize());
    record(sent, reply, damage);
    if (sent.isWrite()) {
      referee.writeTakesEffect(sent);
      loseAllDisks();
    }
    return reply;
  }

  private void record(BucketRequest request, Object reply, @Nullable Kind event) {
    requests++;
    digest = 31 * digest + request.method().word.hashCode() + request.name().hashCode();
    digest = 31 * digest + request.content().hashCode();
    if (narrator != null) {
      narrator.request(request, reply, event);
    }
  }

  private void deliver(Kind kind) {
    deliver(kind, requests);
  }

  /** Lets the pending requests of a kind take effect that were sent before a request number. */
  private void deliver(Kind kind, int before) {
    for (int i = 0; i < pending.size(); i++) {
      if (pending.get(i).kind() == kind && pending.get(i).sent() < before) {
        BucketRequest request = pending.remove(i--).request();
        isDisturbed = true;
        if (narrator != null) {
          narrator.takesEffect(request);
        }
        apply(request);
      }
    }
  }

  /** Executes a write whose reply no server receives. */
  private void apply(BucketRequest write) {
    write.apply(objects, script.pageSize());
    referee.writeTakesEffect(write);
    loseAllDisks();
  }

  private void loseAllDisks() {
    // The shorter runs test each step, and a run that counts objects would take too long.
    if (!countsObjects) {
      referee.loseAllDisks(objects);
    }
  }
}
