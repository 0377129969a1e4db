package io.raftlessons.emptypage.cost;

import io.raftlessons.emptypage.check.Goal;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A row of the table of costs. Leaderboards use the {@link #id}, so no constant may be renamed. */
public enum Cost {
  IDLE_MESSAGES(
      Goal.ELECTION,
      "messages in 100 idle ticks",
      "80",
      "57.2",
      "How rare can heartbeats be, if one lost heartbeat must not cause an election?",
      Source.REPLICATION + "Followers.java"),
  FAILOVER_TICKS(
      Goal.ELECTION,
      "ticks without a leader after a crash",
      "20.1",
      "19.5",
      "Begin the range of timeouts at 15 ticks, and keep it wide enough to avoid split votes.",
      Source.ELECTION + "ReferenceElection.java"),
  COMMIT_TICKS(
      Goal.REPLICATION,
      "ticks until a single command commits",
      "2",
      "2",
      "An idle leader can send a command at once, and commit it when the reply arrives.",
      Source.REPLICATION + "ReferenceReplication.java"),
  BURST_MESSAGES(
      Goal.REPLICATION,
      "messages per command in a burst",
      "4.04",
      "0.48",
      "Collect the commands that arrive between two ticks, and send them in one message.",
      Source.REPLICATION + "Followers.java"),
  BURST_ENTRIES(
      Goal.REPLICATION,
      "entries sent per command in a burst",
      "29",
      "2",
      "Advance nextIndex when you send, and move it back only after a refusal.",
      Source.REPLICATION + "Progress.java"),
  BURST_SAVES(
      Goal.REPLICATION,
      "saves per command in a burst",
      "3.02",
      "0.33",
      "Save a batch of commands once, and do not save after a heartbeat that changed nothing.",
      Source.CORE + "GroupCommit.java"),
  REPAIR_ROUND_TRIPS(
      Goal.CRASHES,
      "round trips to repair 1,000 entries",
      "1001",
      "11",
      "Let a refusal carry a hintIndex, with which the leader skips a whole term.",
      Source.REPLICATION + "ReferenceReplication.java"),
  SNAPSHOTS_SENT(
      Goal.SNAPSHOTS,
      "snapshots sent to one follower",
      "21",
      "1",
      "After a snapshot, send heartbeats. Send the snapshot again only if the follower refuses one.",
      Source.SNAPSHOTS + "ReferenceSnapshots.java"),
  READ_MESSAGES(
      Goal.STORE,
      "messages per read",
      "4.16",
      "0.56",
      "All reads that arrive before a round of probes begins can share that round.",
      Source.REPLICATION + "ReferenceReads.java"),
  READ_ENTRIES(
      Goal.STORE,
      "entries sent per read",
      "0",
      "0",
      "A read needs no entry if the leader confirms with probes that it still leads.",
      Source.REPLICATION + "ReferenceReads.java");

  /** The directories of the production server, from the root of the repository. */
  private static final class Source {
    static final String ROOT = "/src/main/java/io/raftlessons/";
    static final String CORE = "lesson-01-election" + ROOT + "core/";
    static final String ELECTION = "lesson-01-election" + ROOT + "election/";
    static final String REPLICATION = "lesson-02-replication" + ROOT + "replication/";
    static final String SNAPSHOTS = "lesson-04-snapshots" + ROOT + "snapshots/";
  }

  // The figures of PlainRaft and TunedRaft, which are the same in each lesson. They are constants
  // because lesson 2 cannot run the classes of lesson 5. OurCostsTest compares them with a run.
  final String plain;
  final String tuned;

  private final Goal stage;
  private final String title;
  private final String hint;
  private final String path;

  Cost(Goal stage, String title, String plain, String tuned, String hint, String path) {
    this.stage = stage;
    this.title = title;
    this.plain = plain;
    this.tuned = tuned;
    this.hint = hint;
    this.path = path;
  }

  /** Returns the rows that can be measured for a solution that has passed a stage. */
  public static List<Cost> upTo(Goal passed) {
    return Stream.of(values()).filter(cost -> cost.stage.compareTo(passed) <= 0).toList();
  }

  /** Returns the name of this row in files, such as {@code idle_messages}. */
  public String id() {
    return name().toLowerCase(Locale.ROOT);
  }

  public String title() {
    return title;
  }

  public String hint() {
    return hint;
  }

  /** Returns the path of the production class that keeps this cost low, from the repository. */
  public String path() {
    return path;
  }

  /** Returns the simple name of the class at {@link #path}. */
  public String className() {
    return path.substring(path.lastIndexOf('/') + 1, path.lastIndexOf('.'));
  }
}
