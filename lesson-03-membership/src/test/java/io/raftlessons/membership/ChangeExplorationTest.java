package io.raftlessons.membership;

import static io.raftlessons.membership.MembershipFixture.group;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.core.Role;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.ParallelRuns;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.course.Section;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Server;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Explores all sequences of five events at a new leader of three servers. An event is a request for
 * a change, a completed write to the leader's disk, or an acknowledgement from a follower. After
 * each event, the test checks the rules of thesis chapter 4.
 */
@Tag("slow")
@Tag("simulation")
class ChangeExplorationTest {
  private static final int DEPTH = 5;

  /**
   * The index of the leader's first entry, which follows the first configuration. Before this entry
   * is committed, the leader must not change the configuration.
   */
  private static final long NO_OP = 2;

  private static final Map<String, Consumer<MembershipFixture>> EVENTS = new LinkedHashMap<>();

  static {
    EVENTS.put("add s4", f -> f.addNonvoter("s4"));
    EVENTS.put("remove s3", f -> f.remove("s3"));
    EVENTS.put("demote s2", f -> f.demote("s2"));
    EVENTS.put("remove s1", f -> f.remove("s1"));
    EVENTS.put("s1 has written its log", MembershipFixture::persist);
    EVENTS.put("s2 acknowledges all entries", f -> f.hasAll("s2"));
    EVENTS.put("s3 acknowledges all entries", f -> f.hasAll("s3"));
  }

  /** A run with one sequence of events, and the data that the checks need. */
  private static final class Run {
    private final MembershipFixture f = group(3).start().lead();
    private final List<String> events = new ArrayList<>();
    private final Map<String, Long> durable = new TreeMap<>(Map.of("s1", 1L, "s2", 1L, "s3", 1L));
    private int changes;

    void happen(String event) {
      events.add(event);
      if (event.endsWith("acknowledges all entries") && f.core.role() == Role.LEADER) {
        durable.put(event.substring(0, 2), f.log.lastIndex());
      }
      requireNonNull(EVENTS.get(event)).accept(f);
      if (event.equals("s1 has written its log")) {
        durable.put("s1", f.log.lastIndex()); // s1 also has the entries of this event
      }
    }

    void happenAndCheck(String event) {
      List<Configuration> before = configurations(f.log.lastIndex());
      long commitBefore = f.replication.commitIndex();
      boolean leadsBefore = f.core.role() == Role.LEADER;
      happen(event);
      check(before, commitBefore, leadsBefore);
    }

    /** Returns the configurations in the log up to an index, oldest first. */
    private List<Configuration> configurations(long last) {
      List<Configuration> all = new ArrayList<>();
      for (long i = 1; i <= last; i++) {
        if (f.log.get(i).getType() == Entry.Type.CONFIGURATION) {
          try {
            all.add(Configuration.parseFrom(f.log.get(i).getData()));
          } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
          }
        }
      }
      return all;
    }

    private void check(List<Configuration> before, long commitBefore, boolean leadsBefore) {
      List<Configuration> all = configurations(f.log.lastIndex());
      long commit = f.replication.commitIndex();
      assertThat(all.size() - configurations(commit).size())
          .withFailMessage(
              "After %s, s1 has several uncommitted configurations, but may have only one.", events)
          .isLessThanOrEqualTo(1);
      if (all.size() > before.size()) {
        changes++;
        assertThat(commit)
            .withFailMessage(
                "After %s, s1 appended a configuration with commitIndex %s.\n"
                    + "It should wait until its no-op is committed.",
                events, commit)
            .isGreaterThanOrEqualTo(NO_OP);
      }
      assertThat(f.history.latest())
          .withFailMessage(
              "After %s, s1 uses %s.\nIt should use the newest configuration in its log, %s.",
              events, f.latest(), Configurations.text(all.get(all.size() - 1)))
          .isEqualTo(all.get(all.size() - 1));
      if (commit > commitBefore && leadsBefore) {
        Configuration counted = before.get(before.size() - 1);
        assertThat(has(counted, commit))
            .withFailMessage(
                "After %s, s1 committed entry %s, which only the voters %s have on disk.\n"
                    + "It should wait for a majority of %s.",
                events, commit, has(counted, commit), voters(counted))
            .hasSizeGreaterThan(voters(counted).size() / 2);
      }
    }

    private List<String> has(Configuration configuration, long index) {
      return voters(configuration).stream()
          .filter(id -> durable.getOrDefault(id, 0L) >= index)
          .toList();
    }

    private static List<String> voters(Configuration configuration) {
      return configuration.getServersList().stream()
          .filter(server -> server.getSuffrage() == Server.Suffrage.VOTER)
          .map(Server::getId)
          .toList();
    }
  }

  @Points(value = 10, section = Section.EXPLORATION)
  @Exercise({"3.3", "3.1", "3.2"})
  @Rule("MC-1")
  @Bugs({"M01", "M02", "M03", "M04"})
  @Test
  void everyOrderOfChangesIsSafe() {
    AtomicLong changes = new AtomicLong();
    ParallelRuns.run(
        (int) Math.pow(EVENTS.size(), DEPTH), number -> changes.addAndGet(explore(number)));
    HarmlessFailure.throwIf(
        changes.get() == 0,
        "The leader makes no change in any run, even after it has committed an entry of its term.");
  }

  /**
   * Runs the sequence whose events are the digits of a number. Many sequences begin with the same
   * events, and only the first of these sequences checks them.
   *
   * @return how many of the checked events have changed the configuration
   */
  private static int explore(int number) {
    List<String> events = List.copyOf(EVENTS.keySet());
    Run run = new Run();
    for (int left = DEPTH - 1; left >= 0; left--) {
      int place = (int) Math.pow(events.size(), left);
      String event = events.get(number / place % events.size());
      if (number % place == 0) {
        run.happenAndCheck(event);
      } else {
        run.happen(event);
      }
    }
    return run.changes;
  }
}
