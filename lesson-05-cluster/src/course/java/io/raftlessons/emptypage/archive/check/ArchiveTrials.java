package io.raftlessons.emptypage.archive.check;

import io.raftlessons.emptypage.archive.check.ArchiveReferee.Disaster;
import io.raftlessons.emptypage.archive.check.ArchiveRestores.Result;
import io.raftlessons.emptypage.check.BrokenRule;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.check.Trials;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The runs of stage 8. {@link ArchivePlans} chooses the events of a run, {@link ArchiveRun} plays
 * them, {@link ArchiveReferee} applies the rules, and {@link ArchiveNarrator} tells the story.
 */
final class ArchiveTrials implements Trials {
  private final Implementation implementation;
  private final ArchivePlans plans = new ArchivePlans(plan -> run(plan, null).steps);
  private final Map<ArchiveScript, ArchiveRestores> restores = new HashMap<>();

  ArchiveTrials(Implementation implementation) {
    this.implementation = implementation;
  }

  @Override
  public int withoutFaults() {
    return ArchivePlans.WITHOUT_FAULTS.size();
  }

  @Override
  public Trial play(long number) {
    ArchivePlan plan = plans.plan(number);
    ArchiveRun run = run(plan, null);
    return new Trial() {
      @Override
      public Optional<Rule> broken() {
        return ruleOf(run);
      }

      @Override
      public int calls() {
        return run.requests();
      }

      @Override
      public int digest() {
        return run.digest();
      }

      @Override
      public Story story() {
        return tell(shrunk(plan, ruleOf(run)));
      }
    };
  }

  ArchiveRun run(ArchivePlan plan, @Nullable ArchiveNarrator narrator) {
    return new ArchiveRun(implementation, plan, restoresOf(plan), narrator);
  }

  private ArchiveRestores restoresOf(ArchivePlan plan) {
    return restores.computeIfAbsent(
        plan.script(), script -> new ArchiveRestores(implementation, script));
  }

  private static Optional<Rule> ruleOf(ArchiveRun run) {
    return Optional.ofNullable(run.broken()).map(BrokenRule::rule);
  }

  /** Drops each event without which the plan breaks the same rule. */
  private ArchivePlan shrunk(ArchivePlan plan, Optional<Rule> rule) {
    for (int i = 0; i < plan.events().size(); i++) {
      List<ArchiveEvent> fewer = new ArrayList<>(plan.events());
      fewer.remove(i);
      if (ruleOf(run(plan.with(fewer), null)).equals(rule)) {
        return shrunk(plan.with(fewer), rule);
      }
    }
    return plan;
  }

  Story tell(ArchivePlan plan) {
    ArchiveNarrator narrator = new ArchiveNarrator();
    ArchiveRun run = run(plan, narrator);
    BrokenRule broken = run.broken();
    if (broken == null) {
      return Story.notRepeatable(Goal.ARCHIVE);
    }
    Disaster disaster = run.referee.disaster();
    if (disaster != null) {
      narrator.disksAreLost(disaster);
      Result result =
          restoresOf(plan)
              .restore(
                  disaster.objects(), (request, reply) -> narrator.request(request, reply, null));
      if (result.broken() == null) {
        narrator.ends(result.outcome());
      }
    }
    List<String> bucket = narrator.bucket(disaster == null ? run.objects : disaster.objects());
    return Story.ofTrial(broken, ArchiveNarrator.legend(broken.rule()), narrator.moves(), bucket);
  }
}
