package io.raftlessons.emptypage.ingress.check;

import io.raftlessons.emptypage.check.BrokenRule;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.check.Trials;
import java.util.List;
import java.util.Optional;

/** The runs of stage 7: first the calm {@link IngressScenes}, and then random plans. */
final class IngressTrials implements Trials {
  private final Implementation implementation;
  private final List<IngressPlan> scenes = IngressScenes.all();

  IngressTrials(Implementation implementation) {
    this.implementation = implementation;
  }

  @Override
  public int withoutFaults() {
    return scenes.size();
  }

  @Override
  public Trial play(long number) {
    boolean isScene = number >= 0 && number < scenes.size();
    IngressPlan plan = isScene ? scenes.get((int) number) : IngressRandomPlan.of(number);
    return new Played(implementation, new IngressRun(implementation, plan, null));
  }

  private record Played(Implementation implementation, IngressRun run) implements Trial {
    @Override
    public Optional<Rule> broken() {
      return run.broken().map(BrokenRule::rule);
    }

    @Override
    public int calls() {
      return run.calls();
    }

    @Override
    public int digest() {
      return run.digest();
    }

    @Override
    public Story story() {
      Rule rule = broken().orElseThrow();
      IngressPlan shrunk = IngressShrinker.shrink(implementation, run.plan(), rule);
      return IngressStory.of(implementation, shrunk, rule);
    }
  }
}
