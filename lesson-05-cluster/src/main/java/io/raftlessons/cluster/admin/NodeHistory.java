package io.raftlessons.cluster.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.raftlessons.cluster.admin.ClusterView.Member;
import io.raftlessons.cluster.archive.ArchiveStatus;
import io.raftlessons.cluster.partition.PartitionStatus;
import io.raftlessons.cluster.partition.PartitionStatus.Mode;
import io.raftlessons.cluster.partition.PartitionStatus.SegmentStatus;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The latest events and leaderships of a node, for the cluster page. A thread compares the node's
 * state with the previous one each second, and whenever the page asks. Thread-safe.
 */
public final class NodeHistory implements AutoCloseable {
  public enum Kind {
    /** The node has started. */
    START,
    /** The node has begun to lead the Raft group or a partition. */
    LEADER,
    /** The node has stopped leading the Raft group. */
    STEP_DOWN,
    /** The node has been trying to lead a partition for a second. */
    OPENING,
    /** The node has sealed its copy of a segment. */
    SEAL,
    /** The node has uploaded a snapshot to the archive. */
    SNAPSHOT,
    /** The members of the cluster have changed. */
    MEMBERS,
    /** There is a new problem that an operator should fix. */
    PROBLEM
  }

  /**
   * Something that happened.
   *
   * @param number 1 for the first event after the start of the node
   * @param atMs by the node's wall clock
   * @param epoch the term or epoch of a new leader; 0 for other events
   * @param text one sentence for the user
   * @param partition empty if the event concerns the Raft group or the whole node
   */
  public record Event(
      long number,
      long atMs,
      Kind kind,
      long epoch,
      String text,
      @JsonInclude(Include.NON_ABSENT) OptionalInt partition) {}

  private static final int MAX_EVENTS = 300;

  /** Time between two samples. */
  private static final long PERIOD_MILLIS = 1_000;

  private static final long LONG_WAIT_MILLIS = 1_000;
  private static final Logger LOG = LoggerFactory.getLogger(NodeHistory.class);

  private final NodeView node;
  private final String name;
  private final LongSupplier clock;
  private final long startedMillis;
  private final Deque<Event> events = new ArrayDeque<>();
  private final LeadershipHistory leaderships = new LeadershipHistory();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(
          new ThreadFactoryBuilder().setNameFormat("history").setDaemon(true).build());

  private volatile Sample last;
  private long count;

  /** The state of the node at one moment. */
  private record Sample(
      boolean leads,
      long term,
      List<PartitionStatus> partitions,
      List<String> members,
      Optional<ArchiveStatus> archive,
      List<String> problems) {
    Optional<PartitionStatus> partition(int id) {
      return partitions.stream().filter(partition -> partition.id() == id).findFirst();
    }

    /** Returns the term or epoch of each group that the node leads, by partition. */
    Map<OptionalInt, Long> led() {
      Map<OptionalInt, Long> epochs = new LinkedHashMap<>();
      if (leads) {
        epochs.put(OptionalInt.empty(), term);
      }
      partitions.stream()
          .filter(partition -> partition.mode() == Mode.LEADER)
          .forEach(partition -> epochs.put(OptionalInt.of(partition.id()), partition.epoch()));
      return epochs;
    }
  }

  /**
   * @param clock returns the wall-clock time in milliseconds
   */
  NodeHistory(NodeView node, LongSupplier clock) {
    this.node = node;
    this.clock = clock;
    name = node.cluster().node();
    startedMillis = clock.getAsLong();
    last = new Sample(false, 0, List.of(), List.of(), Optional.empty(), List.of());
    add(Kind.START, name + " has started");
  }

  public static NodeHistory start(NodeView node) {
    NodeHistory history = new NodeHistory(node, System::currentTimeMillis);
    history.timer.scheduleWithFixedDelay(history::observe, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    return history;
  }

  private void observe() {
    try {
      sample();
    } catch (RuntimeException e) {
      LOG.error("cannot compare the state of the node", e); // The next comparison may succeed.
    }
  }

  /** Compares the node's state with that of the previous call, and remembers what has changed. */
  void sample() {
    Sample before = last;
    ClusterView cluster = node.cluster();
    Health health = node.health();
    Sample now =
        new Sample(
            cluster.leads(),
            cluster.term(),
            cluster.partitions(),
            cluster.latestConfiguration().members().stream().map(Member::name).toList(),
            health.archive(),
            health.problems());
    compare(before, now);
  }

  @SuppressWarnings("ReferenceEquality") // Two samples may be equal although the state has changed.
  private synchronized void compare(Sample before, Sample now) {
    if (last != before) {
      return; // Another thread has stored a sample meanwhile, which may be the newer one.
    }
    last = now;
    leaderships.add(clock.getAsLong(), now.led());
    if (now.leads && (!before.leads || before.term != now.term)) {
      String elected = "%s was elected leader of the Raft group in term %d";
      add(
          Kind.LEADER,
          OptionalInt.empty(),
          now.term,
          String.format(Locale.ROOT, elected, name, now.term));
    } else if (before.leads && !now.leads) {
      add(Kind.STEP_DOWN, name + " no longer leads the Raft group");
    }
    now.partitions.forEach(partition -> partition(before.partition(partition.id()), partition));
    if (!before.members.isEmpty() && !before.members.equals(now.members) && now.leads) {
      add(Kind.MEMBERS, "The members are now " + String.join(", ", now.members));
    }
    now.archive.ifPresent(archive -> archive(before.archive, archive));
    List<String> known = before.problems.stream().map(NodeHistory::withoutAmounts).toList();
    now.problems.stream()
        .filter(problem -> !known.contains(withoutAmounts(problem)))
        .forEach(problem -> add(Kind.PROBLEM, name + ": " + problem));
  }

  /** Removes amounts such as a progress from a problem, because they change with each sample. */
  private static String withoutAmounts(String problem) {
    return problem.replaceAll(" [0-9]+(\\.[0-9]+)?(?= )", "");
  }

  private void partition(Optional<PartitionStatus> before, PartitionStatus now) {
    OptionalInt id = OptionalInt.of(now.id());
    boolean led = before.filter(old -> old.mode() == Mode.LEADER).isPresent();
    boolean isNewSegment = before.filter(old -> old.epoch() == now.epoch()).isEmpty();
    if (now.mode() == Mode.LEADER && (!led || isNewSegment)) {
      String how = led ? "continues partition %d in a new segment" : "leads partition %d";
      String from = now.last().map(segment -> " from record " + segment.firstLsn()).orElse("");
      String text = name + " " + String.format(Locale.ROOT, how, now.id()) + from;
      add(Kind.LEADER, id, now.epoch(), text + ", epoch " + now.epoch());
    }
    long waited = before.map(PartitionStatus::waitingMillis).orElse(0L);
    if (waited < LONG_WAIT_MILLIS && now.waitingMillis() >= LONG_WAIT_MILLIS) {
      String text = "%s has been trying to lead partition %d for a second";
      add(Kind.OPENING, id, 0, String.format(Locale.ROOT, text, name, now.id()));
    }
    for (SegmentStatus segment : now.segments()) {
      if (segment.sealed() && before.filter(old -> !hadSealed(old, segment)).isPresent()) {
        String text = "%s sealed its copy of %s's segment in partition %d at record %d";
        long end = segment.copy().orElseThrow().lastLsn();
        add(
            Kind.SEAL,
            id,
            0,
            String.format(Locale.ROOT, text, name, segment.leader(), now.id(), end));
      }
    }
  }

  private static boolean hadSealed(PartitionStatus before, SegmentStatus segment) {
    return before.segments().stream()
        .filter(old -> old.id().equals(segment.id()))
        .anyMatch(SegmentStatus::sealed);
  }

  private void archive(Optional<ArchiveStatus> before, ArchiveStatus now) {
    if (before.filter(old -> old.uploads() < now.uploads()).isPresent()) {
      String uploaded = "%s uploaded the snapshot up to entry %d to %s";
      add(
          Kind.SNAPSHOT,
          String.format(Locale.ROOT, uploaded, name, now.newestIndex(), now.destination()));
    }
    if (!now.problem().equals(before.flatMap(ArchiveStatus::problem))) {
      now.problem().ifPresent(problem -> add(Kind.PROBLEM, name + ": " + problem));
    }
  }

  private void add(Kind kind, String text) {
    add(kind, OptionalInt.empty(), 0, text);
  }

  private void add(Kind kind, OptionalInt partition, long epoch, String text) {
    if (events.size() == MAX_EVENTS) {
      events.removeFirst();
    }
    events.add(new Event(++count, clock.getAsLong(), kind, epoch, text, partition));
  }

  /** Returns when this node started. Together with the number, this identifies an event. */
  long startedMillis() {
    return startedMillis;
  }

  /** Returns the remembered events after the one with this number. */
  synchronized List<Event> after(long number) {
    return events.stream().filter(event -> event.number() > number).toList();
  }

  synchronized List<LeadershipHistory.Leadership> leaderships() {
    return leaderships.all();
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
