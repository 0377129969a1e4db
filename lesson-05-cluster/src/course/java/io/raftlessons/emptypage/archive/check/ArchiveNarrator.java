package io.raftlessons.emptypage.archive.check;

import io.raftlessons.emptypage.archive.Archive.Snapshot;
import io.raftlessons.emptypage.archive.check.ArchiveEvent.Kind;
import io.raftlessons.emptypage.archive.check.ArchiveReferee.Disaster;
import io.raftlessons.emptypage.archive.check.ArchiveServer.Outcome;
import io.raftlessons.emptypage.check.Rule;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Tells a run of the archive. Each operation is a move. An operation lists its requests only if it
 * has met an event, or is the last publish or restore before the harm.
 */
final class ArchiveNarrator {
  private static final String LEGEND =
      "The bucket starts empty. Each server, such as s0, runs your class. The lines below a call are its requests. \"!\" marks a fault or a race.";

  private static final int MAX_OPERATIONS = 12;
  private static final int MAX_LINES = 24;
  private static final String INDENT = "  ";

  /** A publish, a restore, or a late request between two operations. */
  private static final class Operation {
    final String title;
    final boolean isPublish;
    final BucketLines lines;

    /** The last words of the operation; "" while it runs. */
    String end = "";

    boolean hasEvent;

    /** The operation of another server during this one, until a request follows; or null. */
    @Nullable Operation inner;

    Operation(String title, boolean isPublish, BucketLines lines) {
      this.title = title;
      this.isPublish = isPublish;
      this.lines = lines;
    }
  }

  private final List<Snapshot> snapshots = new ArrayList<>();
  private final BucketWords words = new BucketWords(snapshots);
  private final List<Operation> operations = new ArrayList<>();

  /** The operations that are running: that of s0, and perhaps that of another server. */
  private final List<Operation> running = new ArrayList<>();

  /** The operation that has sent the last request or has ended last; null at first. */
  private @Nullable Operation last;

  /** Returns the lines before the moves. They explain a rule that is worded for a Raft server. */
  static List<String> legend(Rule broken) {
    String calls = "In this stage, the rule is about the calls of your publish and restore.";
    return switch (broken) {
      case CALLS_RETURN -> List.of(calls + " Each must return or throw an IOException.", LEGEND);
      case NO_EXCEPTION -> List.of(calls + " They may throw only an IOException.", LEGEND);
      default -> List.of(LEGEND);
    };
  }

  void publishBegins(String server, Snapshot snapshot) {
    boolean isRepeated = snapshots.contains(snapshot);
    snapshots.add(snapshot);
    String title = server + " publishes snapshot " + snapshot.index();
    begin(title + (isRepeated ? running.isEmpty() ? " again" : " too" : ""), true);
  }

  void restoreBegins(String title) {
    begin(title, false);
  }

  private void begin(String title, boolean isPublish) {
    String mark = running.isEmpty() ? "" : "! Meanwhile, ";
    Operation operation = new Operation(mark + title, isPublish, new BucketLines(words));
    last = operation;
    if (running.isEmpty()) {
      operations.add(operation);
    } else {
      current().hasEvent = true;
      current().inner = operation;
    }
    running.add(operation);
  }

  /** Returns the innermost running operation, after its inner operation has become its lines. */
  private Operation current() {
    Operation operation = running.get(running.size() - 1);
    closeInner(operation);
    return operation;
  }

  private void closeInner(Operation operation) {
    if (operation.inner != null) {
      told(operation.inner).forEach(operation.lines::add);
      operation.inner = null;
    }
  }

  void request(BucketRequest request, Object reply, @Nullable Kind event) {
    last = running.get(running.size() - 1);
    current().hasEvent |= event != null;
    current().lines.add(request, reply, event);
  }

  void takesEffect(BucketRequest request) {
    String line = "! The request of s0 that timed out takes effect: " + words.request(request);
    if (running.isEmpty()) {
      operations.add(new Operation(line, false, new BucketLines(words)));
    } else {
      current().lines.add(line);
    }
  }

  void rots(String name, String damaged) {
    words.markDamaged(damaged);
    operations.add(new Operation("! The object " + name + " rots.", false, new BucketLines(words)));
  }

  void ends(Outcome outcome) {
    Operation operation = running.remove(running.size() - 1);
    last = operation;
    if (outcome.hasCrashed()) {
      operation.end = "ends with the crash";
    } else if (!outcome.hasReturned()) {
      operation.end = "throws " + outcome.failure();
    } else if (operation.isPublish) {
      operation.end = "is confirmed";
    } else {
      operation.end =
          "returns " + outcome.restored().map(found -> "snapshot " + found.index()).orElse("empty");
    }
  }

  /** Cuts off all running operations, and begins the restore of a new server. */
  void disksAreLost(Disaster disaster) {
    String rotted = disaster.rotted();
    Optional.ofNullable(disaster.objects().get(rotted)).ifPresent(words::markDamaged);
    if (last != null) {
      last.hasEvent = true;
    }
    running.clear();
    String rot = rotted.isEmpty() ? "" : "The object " + rotted + " rots. ";
    restoreBegins("! " + rot + "All disks are lost, and " + ArchiveRestores.SERVER + " restores");
  }

  List<String> moves() {
    List<String> moves = new ArrayList<>();
    operations.forEach(operation -> moves.add(String.join("\n", told(operation))));
    return shortened(moves, MAX_OPERATIONS, "calls");
  }

  private List<String> told(Operation operation) {
    closeInner(operation);
    List<String> told = new ArrayList<>();
    List<String> lines = operation.lines.toList();
    String end = operation.end;
    if (lines.isEmpty() || (!operation.hasEvent && !operation.equals(last))) {
      String deletes = operation.lines.deletes();
      told.add(operation.title + (end.isEmpty() ? "" : ": the call " + end + deletes + "."));
      return told;
    }
    told.add(operation.title + ":");
    shortened(lines, MAX_LINES, "lines").forEach(line -> told.add(INDENT + line));
    if (!end.isEmpty()) {
      told.add(INDENT + "The call " + end + ".");
    }
    return told;
  }

  /** Returns the lines that show the objects of a bucket. */
  List<String> bucket(SortedMap<String, String> objects) {
    List<String> lines = new ArrayList<>();
    objects.forEach((name, content) -> lines.add(INDENT + name + " = " + words.content(content)));
    List<String> told = new ArrayList<>(shortened(lines, MAX_LINES, "objects"));
    told.add(0, objects.isEmpty() ? "The bucket is empty." : "The bucket contains:");
    return told;
  }

  /** Leaves out the middle of a list that has more than {@code max} elements. */
  private static List<String> shortened(List<String> lines, int max, String noun) {
    if (lines.size() <= max) {
      return lines;
    }
    int kept = max / 3;
    List<String> shortened = new ArrayList<>(lines.subList(0, kept));
    shortened.add("(" + (lines.size() - 2 * kept) + " more " + noun + ")");
    shortened.addAll(lines.subList(lines.size() - kept, lines.size()));
    return shortened;
  }
}
