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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** Tests how the chain of a partition changes, and how many copies are enough. */
class ChainRulesTest {
  private static final Segment FIRST = segment("seg1", 1, "a", "a", "b", "c");
  private static final Segment SECOND = segment("seg2", 5, "b", "a", "b");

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

  /** A segment stores how many copies a commit needs, which need not be a majority. */
  @Points(2)
  @Exercise("5.1")
  @Rule("SO-2")
  @Bugs("P02")
  @Test
  void sealedCopiesMeetAllCopiesThatCommit() {
    List<Segment> segments = new ArrayList<>();
    for (int copies = 1; copies <= 5; copies++) {
      for (int toCommit = copies; toCommit >= Math.min(2, copies); toCommit--) {
        segments.add(segment("seg1", 1, toCommit, LogMessages.nodes(copies)));
      }
    }
    for (Segment segment : segments) {
      assertThat(openCopies(segment))
          .withFailMessage(
              sealInWords(segment) + ", so the old writer can still commit. It must seal more.")
          .isLessThan(segment.copiesToCommit());
    }
    for (Segment segment : segments) {
      HarmlessFailure.throwIf(
          openCopies(segment) < segment.copiesToCommit() - 1,
          sealInWords(segment) + ", but should seal fewer.");
    }
  }

  private int openCopies(Segment segment) {
    return segment.disks().size() - rules.copiesToSeal(segment);
  }

  private String sealInWords(Segment segment) {
    return String.format(
        Locale.ROOT,
        "A segment has %d copies, and a commit needs %d.\nA node seals %d",
        segment.disks().size(),
        segment.copiesToCommit(),
        rules.copiesToSeal(segment));
  }

  @Test
  void newSegmentIsAddedAtTheEndOfTheChain() {
    Segment next = segment("seg3", 9, "c", "b", "c");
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
        "The chain \"2: [seg1, seg2]\" got the segment seg3, and seg2 has records.",
        "The new chain",
        text(rules.extended(chain, segment("seg3", 9, "c", "b", "c"))),
        "3: [seg1, seg2, seg3]");
    expect(
        "The chain \"2: [seg1, seg2]\" got the segment seg3, and seg2 has a single record.",
        "The new chain",
        text(rules.extended(chain, segment("seg3", 6, "b", "a", "b"))),
        "3: [seg1, seg2, seg3]");
    String sameBase = text(rules.extended(chain, segment("seg3", 5, "c", "b", "c")));
    HarmlessFailure.throwIf(
        sameBase.equals("3: [seg1, seg2, seg3]"),
        "The new segment seg3 has the same base as seg2, so no record is read from seg2. The chain keeps seg2, but seg3 must replace it.");
    expect(
        "The chain \"2: [seg1, seg2]\" got the segment seg3, which has the same base as seg2.",
        "The new chain",
        sameBase,
        "3: [seg1, seg3]");
    String onlySegment = text(rules.extended(chain(1, FIRST), segment("seg2", 1, "b", "b", "c")));
    String got = "The chain \"1: [seg1]\" got the segment seg2, which has the same base as seg1.";
    HarmlessFailure.throwIf(
        onlySegment.equals("2: [seg1, seg2]"),
        got + " The chain keeps seg1, but seg2 must replace it.");
    expect(got, "The new chain", onlySegment, "2: [seg2]");
  }

  @Points(2)
  @Exercise("5.1")
  @Rule("SO-8")
  @Bugs("P17")
  @Test
  void segmentLeavesTheChainOnlyIfSnapshotsHaveAllItsRecords() {
    Chain chain = chain(3, FIRST, SECOND, segment("seg3", 9, "c", "b", "c"));
    String[] trimmed = {
      "3: [seg1, seg2, seg3]", "3: [seg2, seg3]", "3: [seg2, seg3]", "3: [seg3]", "3: [seg3]"
    };
    long[] snapshots = {4, 5, 8, 9, 100};
    for (int i = 0; i < snapshots.length; i++) {
      String kept = text(rules.trimmed(chain, snapshots[i]));
      assertThat(kept)
          .withFailMessage(
              "Segment seg1 begins at record 1, seg2 at 5 and seg3 at 9. Snapshots have the records below %s.\nThe chain is %s, but should be %s.",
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
