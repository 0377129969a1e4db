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
import org.junit.jupiter.api.Test;

/** Tests how the chain of a partition changes, and how many copies are enough. */
class ChainRulesTest {
  private static final Segment FIRST = segment("a", 1, "n1", "n1", "n2", "n3");
  private static final Segment SECOND = segment("b", 5, "n2", "n1", "n2");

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
          "With %d nodes, a commit needs more copies than the smallest majority, which should be enough."
              .formatted(nodes));
    }
  }

  /** In a segment with five copies, two of which commit, a majority is not enough. */
  @Points(2)
  @Exercise("5.1")
  @Rule("SO-2")
  @Bugs("P02")
  @Test
  void sealedCopiesMeetAllCopiesThatCommit() {
    String[] nodes = {"n1", "n2", "n3", "n4", "n5"};
    int[] expected = {1, 1, 2, 3, 4};
    int[] sealed = new int[nodes.length];
    for (int copies = 1; copies <= 5; copies++) {
      Segment segment = segment("a", 1, "n1", Arrays.copyOf(nodes, copies));
      sealed[copies - 1] = rules.copiesToSeal(segment);
      assertThat(sealed[copies - 1])
          .withFailMessage(
              "A segment has %d copies, and a commit needs %d. A node seals %d, but it must seal %d.",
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
    Segment next = segment("c", 9, "n3", "n2", "n3");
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
        "The chain \"2: [a, b]\" got the segment c, and b has records.",
        "The new chain",
        text(rules.extended(chain, segment("c", 9, "n3", "n2", "n3"))),
        "3: [a, b, c]");
    String sameBase = text(rules.extended(chain, segment("c", 5, "n3", "n2", "n3")));
    HarmlessFailure.throwIf(
        sameBase.equals("3: [a, b, c]"),
        "The new segment c has the same base as b, so b has no records. The chain keeps b, but c must replace it.");
    expect(
        "The chain \"2: [a, b]\" got the segment c, which has the same base as b.",
        "The new chain",
        sameBase,
        "3: [a, c]");
  }

  @Points(2)
  @Exercise("5.1")
  @Rule("SO-8")
  @Bugs("P17")
  @Test
  void segmentLeavesTheChainOnlyIfSnapshotsHaveAllItsRecords() {
    Chain chain = chain(3, FIRST, SECOND, segment("c", 9, "n3", "n2", "n3"));
    String[] trimmed = {"3: [a, b, c]", "3: [b, c]", "3: [b, c]", "3: [c]", "3: [c]"};
    long[] snapshots = {4, 5, 8, 9, 100};
    for (int i = 0; i < snapshots.length; i++) {
      String kept = text(rules.trimmed(chain, snapshots[i]));
      assertThat(kept)
          .withFailMessage(
              "Segment a begins at record 1, b at 5 and c at 9. Snapshots have the records below %d.\nThe chain is %s, but should be %s.",
              snapshots[i], kept, trimmed[i])
          .isIn(Arrays.asList(trimmed).subList(0, i + 1));
    }
    for (int i = 0; i < snapshots.length; i++) {
      String kept = text(rules.trimmed(chain, snapshots[i]));
      HarmlessFailure.throwIf(
          !kept.equals(trimmed[i]),
          "Snapshots have the records below %d. The chain is %s, but should be %s."
              .formatted(snapshots[i], kept, trimmed[i]));
    }
  }
}
