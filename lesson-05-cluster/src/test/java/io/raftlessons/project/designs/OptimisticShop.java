package io.raftlessons.project.designs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftlessons.membership.ReadLevel;
import io.raftlessons.project.Shop;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.snapshots.Raft;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;

/**
 * A right design whose state machine knows nothing of seats: it is one text with a compare-and-set.
 * The service reads the text, decides, and begins again if another call was faster.
 */
public final class OptimisticShop implements Shop, StateMachine {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** How long a decision stays valid, because it depends on the time at which it was made. */
  private static final long VALID_MILLIS = 1_000;

  /** The version in the first line, and the {@link Books} in the other lines. */
  private String register = "0\n";

  private Raft raft;

  /** A copy of the state, without the reservations that have ended. */
  private static final class Books {
    final long version;

    /** "CUSTOMER END" for a reserved seat, and "CUSTOMER" for a sold one. */
    final Map<Integer, String> seats = new TreeMap<>();

    /** "NUMBER ANSWER" for the latest call of each customer. */
    final Map<String, String> calls = new TreeMap<>();

    Books(String text, long now) {
      version = versionOf(text);
      for (String line : text.lines().skip(1).toList()) {
        String[] words = line.split(" ", 2);
        if (CUSTOMERS.contains(words[0])) {
          calls.put(words[0], words[1]);
        } else if (isSold(words[1]) || Long.parseLong(words[1].split(" ", 2)[1]) > now) {
          seats.put(Integer.valueOf(words[0]), words[1]);
        }
      }
    }

    static boolean isSold(String seat) {
      return CUSTOMERS.contains(seat);
    }

    List<Integer> heldBy(String customer) {
      return seats.keySet().stream()
          .filter(seat -> seats.get(seat).startsWith(customer + " "))
          .toList();
    }

    String nextVersion() {
      StringBuilder text = new StringBuilder().append(version + 1).append('\n');
      seats.forEach((seat, owner) -> text.append(seat + " " + owner + "\n"));
      calls.forEach((customer, call) -> text.append(customer + " " + call + "\n"));
      return text.toString();
    }

    Plan plan() {
      Map<Integer, String> reserved = new TreeMap<>();
      Map<Integer, String> sold = new TreeMap<>();
      seats.forEach(
          (seat, owner) -> (isSold(owner) ? sold : reserved).put(seat, owner.split(" ", 2)[0]));
      return new Plan(reserved, sold);
    }
  }

  @Override
  public StateMachine machine() {
    return this;
  }

  @Override
  public void start(Raft raft, Timer timer) {
    this.raft = raft;
  }

  @Override
  public CompletableFuture<Boolean> reserve(String customer, long number, Set<Integer> seats) {
    return change(
        customer,
        number,
        (books, now) -> {
          if (!books.heldBy(customer).isEmpty()
              || seats.stream().anyMatch(books.seats::containsKey)) {
            return false;
          }
          seats.forEach(seat -> books.seats.put(seat, customer + " " + (now + HOLD.toMillis())));
          return true;
        });
  }

  @Override
  public CompletableFuture<Boolean> pay(String customer, long number) {
    return change(
        customer,
        number,
        (books, now) -> {
          List<Integer> held = books.heldBy(customer);
          held.forEach(seat -> books.seats.put(seat, customer));
          return !held.isEmpty();
        });
  }

  @Override
  public CompletableFuture<Boolean> cancel(String customer, long number) {
    return change(
        customer, number, (books, now) -> books.seats.keySet().removeAll(books.heldBy(customer)));
  }

  @Override
  public CompletableFuture<Plan> plan() {
    return read().thenApply(text -> new Books(text, now()).plan());
  }

  private CompletableFuture<String> read() {
    return raft.read(ReadLevel.LINEARIZABLE, () -> register, TIMEOUT);
  }

  private long now() {
    return raft.logTime().orElseThrow().toEpochMilli();
  }

  private CompletableFuture<Boolean> change(
      String customer, long number, BiPredicate<Books, Long> decision) {
    return read()
        .thenCompose(
            text -> {
              long now = now();
              Books books = new Books(text, now);
              String[] latest = books.calls.getOrDefault(customer, "0 false").split(" ", 2);
              if (number <= Long.parseLong(latest[0])) {
                return completedFuture(Boolean.valueOf(latest[1]));
              }
              books.calls.put(customer, number + " " + decision.test(books, now));
              byte[] command = ((now + VALID_MILLIS) + " " + books.nextVersion()).getBytes(UTF_8);
              // The next read finds the answer if the command has won, and otherwise decides again.
              return raft.submit(command, TIMEOUT)
                  .thenCompose(applied -> change(customer, number, decision));
            });
  }

  private static long versionOf(String text) {
    return Long.parseLong(text.substring(0, text.indexOf('\n')));
  }

  @Override
  public List<byte[]> apply(List<Command> batch) {
    for (Command command : batch) {
      String[] parts = new String(command.data(), UTF_8).split(" ", 2);
      if (command.timeMillis() <= Long.parseLong(parts[0])
          && versionOf(parts[1]) == versionOf(register) + 1) {
        register = parts[1];
      }
    }
    return batch.stream().map(command -> new byte[0]).toList();
  }

  @Override
  public Snapshot snapshot() {
    byte[] state = register.getBytes(UTF_8);
    return Snapshot.ofData(out -> out.write(state));
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    register = new String(snapshot.readAllBytes(), UTF_8);
  }
}
