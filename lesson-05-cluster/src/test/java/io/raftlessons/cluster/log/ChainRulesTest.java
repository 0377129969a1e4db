package io.raftlessons.cluster.log;

import static io.raftlessons.cluster.log.LogMessages.chain;
import static io.raftlessons.cluster.log.LogMessages.segment;
import static io.raftlessons.course.Expectations.expect;
import static io.raftlessons.course.Expectations.expectAtLeast;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.HarmlessFailure;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import java.util.Arrays;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** Tests how the chain of a partition changes, and how many copies are enough. */
class ChainRulesTest {
  private static final Segment FIRST = segment("s1", 1, "a", "a", "b", "c");
  private static final Segment SECOND = segment("s2", 5, "b", "a", "b");

  private final ChainRules rules = TestedLog.RULES.create();

  /** Returns the version and the ids of the segments. */
  private static String text(Chain chain) {
    return chain.version() + ": " + chain.segments().stream().map(Segment::id).toList();
  }

  @Points(2)
  @Exercise("5.1")
  @Rule("SQ-1")
  @Bugs("P15")
  @Test
  void recordNeedsCopiesOnAMajority() {
    int[] majorities = {1, 2, 2, 3, 3};
    for (int nodes = 1; nodes <= 5; nodes++) {
      expectAtLeast(
          "A partition has " + nodes + " nodes.",
          "The number of copies for a commit",
          rules.copiesToCommit(nodes),
          majorities[nodes - 1]);
    }
    for (int nodes = 1; nodes <= 5; nodes++) {
      HarmlessFailure.throwIf(
          rules.copiesToCommit(nodes) > majorities[nodes - 1],
          String.format(
              Locale.ROOT,
              "With %d nodes, a commit needs more copies than the smallest majority, which should be enough.",
              nodes));
    }
  }

  /** In a segment with five copies, two of which commit, a majority is not enough. */
  @Points(2)
  @Exercise("5.1")
  @Rule("SO-2")
  @Bugs("P02")
  @Test
  void sealedCopiesMeetAllCopiesThatCommit() {
    String[] nodes = {"a", "b", "c", "d", "e"};
    int[] expected = {1, 1, 2, 3, 4};
    int[] sealed = new int[nodes.length];
    for (int copies = 1; copies <= 5; copies++) {
      Segment segment = segment("s1", 1, "a", Arrays.copyOf(nodes, copies));
      sealed[copies - 1] = rules.copiesToSeal(segment);
      assertThat(sealed[copies - 1])
          .withFailMessage(
              "A segment has %s copies, and a commit needs %s. A node seals %s, but it must seal %s.",
              copies, segment.copiesToCommit(), sealed[copies - 1], expected[copies - 1])
          .isGreaterThanOrEqualTo(expected[copies - 1]);
    }
    HarmlessFailure.throwIf(
        !Arrays.equals(sealed, expected),
        "Of 1 to 5 copies, a node seals %s, but should seal only %s."
            .formatted(Arrays.toString(sealed), Arrays.toString(expected)));
  }

  @Test
  void newSegmentIsAddedAtTheEndOfTheChain() {
    Segment next = segment("s3", 9, "c", "b", "c");
    assertThat(rules.extended(chain(2, FIRST, SECOND), next))
        .isEqualTo(chain(3, FIRST, SECOND, next));
    assertThat(rules.extended(Chain.EMPTY, FIRST)).isEqualTo(chain(1, FIRST));
  }

  @Points(1)
  @Exercise("5.1")
  @Rule("SO-5")
  @Bugs("P16")
  @Test
  void segmentWithTheSameBaseIsReplaced() {
    Chain chain = chain(2, FIRST, SECOND);
    expect(
        "The chain \"2: [s1, s2]\" got the segment s3, and s2 has records.",
        "The new chain",
        text(rules.extended(chain, segment("s3", 9, "c", "b", "c"))),
        "3: [s1, s2, s3]");
    String sameBase = text(rules.extended(chain, segment("s3", 5, "c", "b", "c")));
    HarmlessFailure.throwIf(
        sameBase.equals("3: [s1, s2, s3]"),
        "The new segment s3 has the same base as s2, so no record is read from s2. The chain keeps s2, but s3 must replace it.");
    expect(
        "The chain \"2: [s1, s2]\" got the segment s3, which has the same base as s2.",
        "The new chain",
        sameBase,
        "3: [s1, s3]");
  }

  @Points(2)
  @Exercise("5.1")
  @Rule("SO-8")
  @Bugs("P17")
  @Test
  void segmentLeavesTheChainOnlyIfSnapshotsHaveAllItsRecords() {
    Chain chain = chain(3, FIRST, SECOND, segment("s3", 9, "c", "b", "c"));
    String[] trimmed = {"3: [s1, s2, s3]", "3: [s2, s3]", "3: [s2, s3]", "3: [s3]", "3: [s3]"};
    long[] snapshots = {4, 5, 8, 9, 100};
    for (int i = 0; i < snapshots.length; i++) {
      String kept = text(rules.trimmed(chain, snapshots[i]));
      assertThat(kept)
          .withFailMessage(
              "Segment s1 begins at record 1, s2 at 5 and s3 at 9. Snapshots have the records below %s.\nThe chain is %s, but should be %s.",
              snapshots[i], kept, trimmed[i])
          .isIn(Arrays.asList(trimmed).subList(0, i + 1));
    }
    for (int i = 0; i < snapshots.length; i++) {
      String kept = text(rules.trimmed(chain, snapshots[i]));
      HarmlessFailure.throwIf(
          !kept.equals(trimmed[i]),
          String.format(
              Locale.ROOT,
              "Snapshots have the records below %d. The chain is %s, but should be %s.",
              snapshots[i],
              kept,
              trimmed[i]));
    }
  }
}
