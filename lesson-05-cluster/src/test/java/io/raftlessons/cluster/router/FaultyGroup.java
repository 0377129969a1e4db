package io.raftlessons.cluster.router;

import io.raftlessons.cluster.config.Reads;
import io.raftlessons.cluster.group.CallException;
import io.raftlessons.cluster.group.CallException.Outcome;
import io.raftlessons.cluster.group.Group;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.replication.keyvalue.KeyValueMachine;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A group with a single state machine, in virtual time. Depending on a random seed it loses,
 * delays, duplicates or refuses commands and queries, or loses their answers.
 */
final class FaultyGroup implements Group {
  /** The probability of each fault, in percent of the attempts. */
  record Faults(int lost, int answerLost, int twice, int notAppended, int busy, int throwing) {
    static final Faults NONE = new Faults(0, 0, 0, 0, 0, 0);
    static final Faults MANY = new Faults(10, 15, 15, 15, 5, 2);
  }

  final KeyValueMachine machine;
  final VirtualLoop loop;
  private final Random random;
  Faults faults = Faults.NONE;

  /** Maximum delay before a command is applied, and maximum delay of its answer. */
  long longestDelayNanos = Duration.ofMillis(5).toNanos();

  int appended;
  int attempts;
  int reads;
  int lostAnswers;
  int doubled;
  int refused;
  private long index;

  FaultyGroup(VirtualLoop loop, long seed, KeyValueMachine.Limits limits) {
    this.loop = loop;
    this.random = new Random(seed);
    this.machine = new KeyValueMachine(limits);
  }

  @Override
  public CompletableFuture<byte[]> append(byte[] command, long timeoutNanos) {
    return attempt(() -> apply(command));
  }

  @Override
  public CompletableFuture<byte[]> read(byte[] query, Reads reads, long timeoutNanos) {
    this.reads++;
    return attempt(() -> machine.query(query));
  }

  private CompletableFuture<byte[]> attempt(Supplier<byte[]> carryOut) {
    attempts++;
    int dice = random.nextInt(100);
    if (dice < faults.throwing()) {
      throw new IllegalStateException("a fault");
    }
    CompletableFuture<byte[]> answer = new CompletableFuture<>();
    if (hits(faults.notAppended())) {
      refuse(answer, Outcome.NOT_DONE);
      return answer;
    }
    if (hits(faults.busy())) {
      refuse(answer, Outcome.BUSY);
      return answer;
    }
    if (hits(faults.lost())) {
      refuse(answer, Outcome.PERHAPS_DONE);
      return answer;
    }
    deliver(carryOut, answer);
    if (hits(faults.twice())) {
      doubled++;
      deliver(carryOut, new CompletableFuture<>());
      if (random.nextInt(4) == 0) {
        // One of the two copies was refused, and that answer may arrive first.
        refuse(answer, Outcome.PERHAPS_DONE);
      }
    }
    return answer;
  }

  /** Applies a command at once. */
  byte[] apply(byte[] command) {
    appended++;
    long millis = Duration.ofNanos(loop.now()).toMillis();
    return machine.apply(List.of(new StateMachine.Command(++index, millis, command))).get(0);
  }

  private void deliver(Supplier<byte[]> carryOut, CompletableFuture<byte[]> answer) {
    loop.schedule(
        delay(),
        () -> {
          byte[] result = carryOut.get();
          if (hits(faults.answerLost())) {
            lostAnswers++;
            refuse(answer, Outcome.PERHAPS_DONE);
          } else {
            loop.schedule(delay(), () -> answer.complete(result));
          }
        });
  }

  private void refuse(CompletableFuture<byte[]> answer, Outcome outcome) {
    refused++;
    loop.schedule(
        delay(), () -> answer.completeExceptionally(new CallException(outcome, "a fault")));
  }

  private boolean hits(int percent) {
    return random.nextInt(100) < percent;
  }

  private long delay() {
    // Most delays are short. A few take seconds, so that duplicates arrive late.
    long longest = random.nextInt(20) == 0 ? 1_000 * longestDelayNanos : longestDelayNanos;
    return faults.equals(Faults.NONE) ? longestDelayNanos : (long) (random.nextDouble() * longest);
  }
}
