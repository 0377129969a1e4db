package io.raftlessons.cluster.log.sim;

import io.raftlessons.sim.Check;
import io.raftlessons.sim.Nemesis;
import io.raftlessons.sim.SimRandom;
import io.raftlessons.sim.SimWorld;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.SegmentMessage;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Injects a fault right after a node has taken a critical step, such as sealing a copy. A seal or
 * the change of a chain takes a few milliseconds, so a fault at a random time seldom interrupts
 * one. Each run chooses only some kinds of {@link Moment}. With a fault at every moment, no node
 * would reach the later steps of opening a segment.
 */
final class AimedFaults implements Check {
  /** What a node has just done. */
  enum Moment {
    /** The node has asked another node to seal a copy. */
    SEAL_REQUEST,
    /** The node has sealed a copy, and the seal is not synced yet. */
    SEAL,
    /** The node has begun a copy, which is not synced yet. */
    BEGIN,
    /** The node has asked Raft to replace a chain. */
    PROPOSAL,
    /** The node has become a leader. */
    LEADERSHIP,
    /** The node has taken a snapshot, and begins to delete records. */
    TRIM,
    /** The node has deleted a copy. */
    DELETION
  }

  private static final long MILLI = 1_000_000;

  /** The most faults that one run aims. */
  private static final int MOST_FAULTS = 10;

  /** The moments at which a copy changes its state, so that an old message no longer fits it. */
  private static final Set<Moment> CHANGES_OF_A_COPY =
      EnumSet.of(Moment.BEGIN, Moment.SEAL, Moment.DELETION);

  private final SimLogCluster cluster;
  private final SimWorld world;
  private final Nemesis nemesis;
  private final SimRandom random;
  private final Set<Moment> targets = EnumSet.noneOf(Moment.class);

  /** The messages about segments that were sent so far, oldest first, by receiver. */
  private final Map<String, List<Envelope>> messages = new TreeMap<>();

  private int faults;
  private boolean active = true;

  AimedFaults(SimLogCluster cluster, Nemesis nemesis, SimRandom random) {
    this.cluster = cluster;
    this.nemesis = nemesis;
    this.random = random;
    world = cluster.world();
    for (Moment moment : Moment.values()) {
      if (random.chance(0.3)) {
        targets.add(moment);
      }
    }
  }

  void start() {
    scheduleLeaderFault();
    if (random.chance(0.5)) {
      later(random.between(700 * MILLI, 2_500 * MILLI), this::loseCopies);
    }
  }

  /** Causes faults of leaders from time to time, so that segments are opened. */
  private void scheduleLeaderFault() {
    later(
        random.between(300 * MILLI, 2_000 * MILLI),
        () -> {
          nemesis.aimAt(anyLeader());
          scheduleLeaderFault();
        });
  }

  void stop() {
    active = false;
  }

  @Override
  public void sent(Envelope envelope) {
    if (active && envelope.hasSegmentMessage()) {
      SegmentMessage message = envelope.getSegmentMessage();
      messagesTo(envelope.getTo()).add(envelope);
      if (message.hasSeal()) {
        reached(Moment.SEAL_REQUEST, envelope.getFrom(), message.getSegment());
      } else if (message.getRecords().getRecordsCount() > 0 && random.chance(0.1)) {
        later(0, () -> repeat(envelope.getTo(), List.of(envelope)));
      }
    }
  }

  /**
   * Perhaps causes a fault within the time of a sync, at this node or at a leader. Perhaps also
   * lets old messages reach the node.
   */
  void reached(Moment moment, String node, String segment) {
    if (!active) {
      return;
    }
    if (targets.contains(moment) && faults < MOST_FAULTS && random.chance(0.25)) {
      faults++;
      String victim = random.chance(0.75) ? node : anyLeader();
      later(
          random.between(0, 2 * MILLI),
          () -> {
            world.reach().count("fault aimed at: " + moment);
            nemesis.aimAt(victim);
          });
    }
    if (CHANGES_OF_A_COPY.contains(moment) && random.chance(0.3)) {
      long longest = random.chance(0.5) ? 5 * MILLI : 500 * MILLI;
      later(random.between(0, longest), () -> repeatSegment(node, segment));
    } else if (moment != Moment.TRIM && random.chance(0.1)) {
      later(0, () -> repeatOtherSegments(node, segment));
    }
  }

  /**
   * Empties the disk of a node, and soon afterwards causes a fault of another one. By then the
   * empty disk has new copies of the open segments, which must not take the place of the missing
   * ones. The last messages to the old disk also reach the new one.
   */
  private void loseCopies() {
    String node = anyNode();
    List<Envelope> sent = messagesTo(node);
    List<Envelope> newest = List.copyOf(sent.subList(Math.max(0, sent.size() - 10), sent.size()));
    cluster.loseCopies(node);
    later(random.between(50 * MILLI, 400 * MILLI), () -> repeat(node, newest));
    later(random.between(50 * MILLI, 400 * MILLI), () -> nemesis.aimAt(anyNode()));
  }

  private String anyNode() {
    return world.ids().get(random.nextInt(world.ids().size()));
  }

  /** Delivers the first, a random and the last message about a segment to a node again. */
  private void repeatSegment(String node, String segment) {
    List<Envelope> sent =
        messagesTo(node).stream()
            .filter(envelope -> envelope.getSegmentMessage().getSegment().equals(segment))
            .toList();
    if (!sent.isEmpty()) {
      Envelope any = sent.get(random.nextInt(sent.size()));
      repeat(node, List.of(sent.get(0), any, sent.get(sent.size() - 1)));
    }
  }

  /** Delivers to a node again the newest message of each kind that is about another segment. */
  private void repeatOtherSegments(String node, String segment) {
    Map<SegmentMessage.BodyCase, Envelope> newest = new TreeMap<>();
    for (Envelope envelope : messagesTo(node)) {
      if (!envelope.getSegmentMessage().getSegment().equals(segment)) {
        newest.put(envelope.getSegmentMessage().getBodyCase(), envelope);
      }
    }
    repeat(node, List.copyOf(newest.values()));
  }

  private void repeat(String node, List<Envelope> old) {
    if (!old.isEmpty() && world.fault("old messages reach " + node + " again")) {
      world.reach().count("fault: old messages");
      old.forEach(world.network()::repeat);
    }
  }

  private List<Envelope> messagesTo(String node) {
    return messages.computeIfAbsent(node, unknown -> new ArrayList<>());
  }

  private String anyLeader() {
    return cluster.leader(random.nextInt(cluster.partitions().size()));
  }

  /** Schedules a task, which is dropped if the faults have ended by then. */
  private void later(long nanos, Runnable task) {
    world.after(
        nanos,
        () -> {
          if (active) {
            task.run();
          }
        });
  }
}
