package io.raftlessons.project;

import io.raftlessons.emptypage.check.LoopTurns;
import io.raftlessons.emptypage.check.RunEnded;
import io.raftlessons.testing.SimulatedGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Moves that can be played with any shop. The same shop always gives the same events. */
final class ShopStory {
  /** A count, unlike a time limit, gives the same short story on every machine. */
  private static final int SHRINKING_RUNS = 150;

  private final long seed;
  private final List<Consumer<ShopRun>> moves;

  ShopStory(long seed, List<Consumer<ShopRun>> moves) {
    this.seed = seed;
    this.moves = moves;
  }

  /**
   * Plays the story.
   *
   * @param echo receives each event when it happens
   */
  Optional<ShopFailure> play(Supplier<Shop> shops, Consumer<String> echo) {
    Narrator narrator = new Narrator(echo);
    ShopRun run;
    try {
      LoopTurns.restart();
      run = new ShopRun(seed, shops, narrator);
      run.play(moves);
    } catch (RunEnded ours) {
      throw ours;
    } catch (Throwable thrown) { // The student's code may throw anything.
      return Optional.of(
          new ShopFailure(Requirement.ANSWERS, narrator.until(Exchange.NEVER), whyStopped(thrown)));
    }
    return run.firstBreach()
        .map(
            breach ->
                new ShopFailure(
                    breach.requirement(), narrator.until(breach.time()), breach.finding()));
  }

  private static String whyStopped(Throwable thrown) {
    // The group reports a stopped server with an AssertionError, whose text is for embedders.
    boolean isOfGroup =
        thrown instanceof AssertionError
            && Stream.of(thrown.getStackTrace())
                .limit(1)
                .anyMatch(top -> top.getClassName().equals(SimulatedGroup.class.getName()));
    Throwable cause = isOfGroup ? thrown.getCause() : thrown;
    return cause == null
        ? "The simulation has reached its limit of events, because something repeats almost without a pause."
        : "The shop stops with " + Narrator.ofException(cause);
  }

  /** Returns this failing story without ever smaller groups of the moves that it fails without. */
  ShopStory shortened(Supplier<Shop> shops) {
    List<Consumer<ShopRun>> kept = moves;
    int runs = 0;
    for (int size = kept.size() / 2; size > 0; size = Math.min(size, kept.size()) / 2) {
      for (int to = kept.size(); to > 0 && runs < SHRINKING_RUNS; to -= size, runs++) {
        List<Consumer<ShopRun>> fewer = new ArrayList<>(kept);
        fewer.subList(Math.max(0, to - size), to).clear();
        if (new ShopStory(seed, fewer).play(shops, line -> {}).isPresent()) {
          kept = fewer;
        }
      }
    }
    return new ShopStory(seed, kept);
  }
}
