package io.raftlessons.emptypage.archive.check;

import io.raftlessons.emptypage.archive.check.ArchiveEvent.Kind;
import io.raftlessons.emptypage.archive.check.ArchiveRun.Step;
import io.raftlessons.emptypage.check.Goal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;

/**
 * Chooses the plan for each numbered run of the archive's checker. A plan says which events, such
 * as a crash or a lost reply, hit which requests of the student's archive.
 *
 * <p>The first plans have no events. The next ones have one event at one request, and all later
 * ones are random samples with several events. So the first run that fails is a simple one.
 */
final class ArchivePlans {
  static final List<ArchivePlan> WITHOUT_FAULTS =
      List.of(
          calm(ArchiveScript.SHORT, false),
          calm(ArchiveScript.RETRYING, false),
          calm(ArchiveScript.LARGE, false),
          calm(ArchiveScript.STEADY, false));

  /** The limit on the plans with one event, which leaves room for those with two. */
  private static final int MAX_SINGLES = 1_400;

  /** The limit on the plans that count objects, each of which takes as long as ten others. */
  private static final int MAX_COUNTS = 40;

  /** The events that can leave objects behind. */
  private static final List<Kind> LITTERING = List.of(Kind.CRASH, Kind.LATE, Kind.TRUNCATED);

  /** The events after which a solution retries or repairs, and so takes its rarest paths. */
  private static final List<Kind> FAILURES =
      List.of(Kind.LAST_CHANGED, Kind.TRUNCATED, Kind.TIMEOUT, Kind.LOST_REPLY, Kind.CRASH);

  /** The events in which another server acts on what failures have left in the bucket. */
  private static final List<Kind> RACES =
      List.of(Kind.OLD_LEADER, Kind.SAME_INDEX, Kind.NEW_LEADER, Kind.TWO_NEW_LEADERS);

  private final Function<ArchivePlan, List<Step>> steps;

  /** The plans with at most one event, in their order; empty until the first one is needed. */
  private final List<ArchivePlan> listed = new ArrayList<>();

  /** The plans with one event, for each kind that has any. */
  private final List<List<ArchivePlan>> singlesByKind = new ArrayList<>();

  /** The elements of {@link #singlesByKind} whose kind is one of the {@link #FAILURES}. */
  private final List<List<ArchivePlan>> failuresByKind = new ArrayList<>();

  /** Creates the plans of a solution. The function plays a plan, and returns the steps of s0. */
  ArchivePlans(Function<ArchivePlan, List<Step>> steps) {
    this.steps = steps;
  }

  private static ArchivePlan calm(ArchiveScript script, boolean rots) {
    return new ArchivePlan(script, List.of(), rots);
  }

  ArchivePlan plan(long number) {
    if (number < WITHOUT_FAULTS.size()) {
      return WITHOUT_FAULTS.get((int) number);
    }
    if (listed.isEmpty()) {
      list();
    }
    return number < listed.size() ? listed.get((int) number) : sample(number);
  }

  private void list() {
    // Only some plans have rot, or a solution that ignores rot would pass no run with faults.
    List<ArchivePlan> singles = singles(calm(ArchiveScript.SHORT, true), List.of(Kind.values()));
    singles.addAll(singles(calm(ArchiveScript.RETRYING, false), List.of(Kind.values())));
    singles.sort(Comparator.comparingInt(plan -> plan.events().get(0).at()));
    for (Kind kind : Kind.values()) {
      List<ArchivePlan> ofKind =
          singles.stream().filter(plan -> plan.events().get(0).kind() == kind).toList();
      if (!ofKind.isEmpty()) {
        singlesByKind.add(ofKind);
        if (FAILURES.contains(kind)) {
          failuresByKind.add(ofKind);
        }
      }
    }
    ArchivePlan steady = calm(ArchiveScript.STEADY, false);
    listed.addAll(WITHOUT_FAULTS);
    listed.add(calm(ArchiveScript.SHORT, true));
    listed.add(calm(ArchiveScript.RETRYING, true));
    listed.add(calm(ArchiveScript.LARGE, true));
    listed.addAll(thinned(singles, MAX_SINGLES));
    listed.addAll(thinned(singles(steady, LITTERING), MAX_COUNTS));
    listed.add(steady.with(List.of(new ArchiveEvent(Kind.TWO_NEW_LEADERS, 0))));
    listed.add(calm(ArchiveScript.IDLE, false));
    ArchivePlan following = calm(ArchiveScript.FOLLOWING, false);
    listed.add(following);
    listed.addAll(singles(following, List.of(Kind.OUTAGE)));
    listed.add(calm(ArchiveScript.SIMILAR_INDEXES, true));
    listed.add(calm(ArchiveScript.UNUSUAL, false));
    listed.add(calm(ArchiveScript.BILLION, false));
    ArchivePlan rotting = calm(ArchiveScript.ROTTING, true);
    listed.add(rotting);
    listed.add(rotting.with(List.of(new ArchiveEvent(Kind.CRASH, 1))));
  }

  /** Returns a plan for each kind of event at each request of a calm run that it fits. */
  private List<ArchivePlan> singles(ArchivePlan calm, List<Kind> kinds) {
    List<ArchivePlan> plans = new ArrayList<>();
    List<Step> played = steps.apply(new ArchivePlan(calm.script(), List.of(), false));
    for (int at = 0; at < played.size(); at++) {
      for (Kind kind : kinds) {
        if (kind.fits(played.get(at).request(), played.get(at).isPublishing())) {
          plans.add(calm.with(List.of(new ArchiveEvent(kind, at))));
        }
      }
    }
    return plans;
  }

  /** Drops random plans until at most {@code max} remain. */
  private static List<ArchivePlan> thinned(List<ArchivePlan> plans, int max) {
    SplittableRandom random = new SplittableRandom(0);
    List<ArchivePlan> kept = new ArrayList<>();
    for (int i = 0; i < plans.size(); i++) {
      if (random.nextInt(plans.size() - i) < max - kept.size()) {
        kept.add(plans.get(i));
      }
    }
    return kept;
  }

  /** Returns a plan with two events. Beyond the runs of the score, it can have three. */
  private ArchivePlan sample(long number) {
    SplittableRandom random = new SplittableRandom(number);
    if (failuresByKind.isEmpty()) {
      return calm(ArchiveScript.SHORT, true); // the solution sends no request
    }
    boolean isDeep = number >= Goal.ARCHIVE.walks();
    ArchivePlan first =
        pick(pick(random.nextInt(3) > 0 ? failuresByKind : singlesByKind, random), random);
    if (isDeep && random.nextInt(3) == 0) {
      return recurring(first, random);
    }
    List<ArchiveEvent> events = new ArrayList<>(first.events());
    int count = isDeep ? 2 + random.nextInt(2) : 2;
    while (events.size() < count) {
      Kind kind = pick(random.nextInt(2) > 0 ? FAILURES : List.of(Kind.values()), random);
      // A retry or a repair follows within a few requests, and the next operation within 40.
      int distance = 1 + random.nextInt(random.nextInt(2) > 0 ? 3 : 40);
      events.add(new ArchiveEvent(kind, events.get(events.size() - 1).at() + distance));
    }
    ArchiveScript script =
        switch (random.nextInt(20)) {
          case 0 -> ArchiveScript.LARGE;
          case 1 -> isDeep ? ArchiveScript.BILLION : first.script();
          default -> first.script();
        };
    return new ArchivePlan(script, events, random.nextInt(4) == 0);
  }

  /**
   * Returns a plan in which an event recurs at the next similar request, and a third event follows.
   * Independent events rarely hit the same weak spot twice, and so rarely use up a spare.
   */
  private ArchivePlan recurring(ArchivePlan single, SplittableRandom random) {
    ArchiveEvent first = single.events().get(0);
    List<Step> played = steps.apply(single);
    int again = first.at() + 1;
    while (again < played.size()
        && !played.get(again).request().resembles(played.get(first.at()).request())) {
      again++;
    }
    Kind third = pick(random.nextInt(3) > 0 ? RACES : List.of(Kind.values()), random);
    return single.with(
        List.of(
            first,
            new ArchiveEvent(first.kind(), again),
            new ArchiveEvent(third, again + 1 + random.nextInt(10))));
  }

  private static <T> T pick(List<T> choices, SplittableRandom random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
