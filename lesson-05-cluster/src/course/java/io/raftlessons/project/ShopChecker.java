package io.raftlessons.project;

import io.raftlessons.replication.StateMachine.Command;
import io.raftlessons.testing.StateMachineCheck;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs the checks of a shop, which have the numbers from 1 to {@link #CHECKS}. The last two look at
 * the state machine and at its snapshots. Every other number, also a higher one, is a story.
 */
public final class ShopChecker {
  public static final int CHECKS = 40;

  private static final int REPLICAS = CHECKS - 1;
  private static final int GROWTH = CHECKS;

  private static final int REPLICA_ROUNDS = 400;
  private static final int LONGEST_LOG = 500;

  /** The calls of each customer between two snapshots whose sizes count. */
  private static final int CALLS_IN_PERIOD = 25;

  /** The periods in which a snapshot may grow. They have 1,000 calls together. */
  private static final int FIRST_PERIODS = 10;

  /** The bytes by which longer numbers may enlarge a snapshot. */
  private static final int ALLOWED_GROWTH = 200;

  private final Supplier<Supplier<Shop>> processes;

  /**
   * Creates a checker.
   *
   * @param processes loads the classes of the shop again, so that servers share no static field
   */
  public ShopChecker(Supplier<Supplier<Shop>> processes) {
    this.processes = processes;
  }

  /** Runs a check. If a story fails, the result tells a shortened form of it. */
  public Optional<ShopFailure> check(int number) {
    if (number == REPLICAS) {
      return checkReplicas();
    } else if (number == GROWTH) {
      return checkGrowth();
    }
    ShopStory story = story(number);
    return play(story).isEmpty() ? Optional.empty() : play(story.shortened(this::newShop));
  }

  /**
   * Returns the story that {@link #check} tells, ready to be played once more; empty if the check
   * is no story. The play passes each event to a consumer when it happens.
   *
   * @param shortens false if the shop must not run before that play, as under a debugger
   */
  public Optional<Replay> replay(int number, boolean shortens) {
    if (number == REPLICAS || number == GROWTH) {
      return Optional.empty();
    }
    ShopStory whole = story(number);
    ShopStory told = shortens && play(whole).isPresent() ? whole.shortened(this::newShop) : whole;
    return Optional.of(echo -> told.play(this::newShop, echo));
  }

  /** A story that is ready to be played. */
  public interface Replay {
    Optional<ShopFailure> play(Consumer<String> echo);
  }

  private static ShopStory story(int number) {
    return new ShopStory(number, Scripts.numbered(number).moves());
  }

  private Shop newShop() {
    return processes.get().get();
  }

  private Optional<ShopFailure> play(ShopStory story) {
    return story.play(this::newShop, line -> {});
  }

  /**
   * Checks that replicas of the shop reach the same state. The checker cannot invent the shop's
   * commands, so it records the log of a random story, and gives the replicas prefixes of that log.
   */
  private Optional<ShopFailure> checkReplicas() {
    List<Command> log = new ArrayList<>();
    Script script =
        Scripts.random(new Random(REPLICAS), REPLICA_ROUNDS).then(run -> log.addAll(run.log()));
    return play(new ShopStory(REPLICAS, script.moves())).or(() -> compareReplicas(log));
  }

  private Optional<ShopFailure> compareReplicas(List<Command> log) {
    Supplier<Shop> shops = processes.get();
    try {
      StateMachineCheck.ofLogs(
              () -> new ShopServer(shops.get(), command -> {}),
              (random, length) ->
                  log.subList(0, Math.min(log.size(), length + random.nextInt(length))))
          .commands(LONGEST_LOG)
          .run();
      return Optional.empty();
    } catch (AssertionError difference) {
      List<String> lines = String.valueOf(difference.getMessage()).lines().toList();
      // The other lines suggest a cure, or are meant for a JUnit test.
      List<String> story =
          new ArrayList<>(
              List.of("  State machines without a server apply these commands of your shop:"));
      lines.stream().filter(line -> line.startsWith("  ")).forEach(line -> story.add("  " + line));
      return Optional.of(new ShopFailure(Requirement.EQUAL_REPLICAS, story, lines.get(0)));
    }
  }

  /**
   * Compares the largest early snapshot with the smallest late one, since a shop may tidy up
   * rarely.
   */
  private Optional<ShopFailure> checkGrowth() {
    List<Long> sizes = new ArrayList<>();
    Script script = new Script();
    for (int period = 0; period < 3 * FIRST_PERIODS; period++) {
      Scripts.withoutSales(CALLS_IN_PERIOD).moves().forEach(script::then);
      script.then(run -> sizes.add(run.takeSnapshot(0).orElseThrow()));
    }
    return play(new ShopStory(GROWTH, script.moves())).or(() -> compareSizes(sizes));
  }

  private static Optional<ShopFailure> compareSizes(List<Long> sizes) {
    long early = Collections.max(sizes.subList(0, FIRST_PERIODS));
    long late = Collections.min(sizes.subList(2 * FIRST_PERIODS, sizes.size()));
    if (late <= early + ALLOWED_GROWTH) {
      return Optional.empty();
    }
    int calls = FIRST_PERIODS * CALLS_IN_PERIOD * Shop.CUSTOMERS.size();
    List<String> story =
        List.of(
            "  Customers reserve seats, and cancel or abandon them. Each snapshot is taken while all seats are free.",
            String.format(
                Locale.ROOT,
                "  During the first %,d calls, no snapshot has more than %,d bytes.",
                calls,
                early),
            String.format(
                Locale.ROOT,
                "  After %,d calls, each snapshot has at least %,d bytes.",
                2 * calls,
                late));
    return Optional.of(
        new ShopFailure(
            Requirement.SMALL_SNAPSHOT,
            story,
            "The snapshot has grown, although the shop has sold nothing."));
  }
}
