package io.raftlessons.project.designs;

import io.raftlessons.project.Shop;
import io.raftlessons.replication.Applied;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.snapshots.Raft;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * A right design without a timer and without a timeout. Even a look at the plan is a command, and
 * so has a log time. The state is an array, and a set of seats is a bit mask.
 */
public final class LoggedShop implements Shop, StateMachine {
  private static final int RESERVE = 0;
  private static final int PAY = 1;
  private static final int CANCEL = 2;
  private static final int LOOK = 3;

  // The columns of a customer's row in the state
  private static final int HELD = 0;
  private static final int END = 1;
  private static final int SOLD = 2;
  private static final int NUMBER = 3;
  private static final int ANSWER = 4;
  private static final int COLUMNS = 5;

  private final long[][] rows = new long[CUSTOMERS.size()][COLUMNS];
  private Raft raft;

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
    return call(RESERVE, customer, number, seats.stream().mapToLong(seat -> 1L << seat).sum());
  }

  @Override
  public CompletableFuture<Boolean> pay(String customer, long number) {
    return call(PAY, customer, number, 0);
  }

  @Override
  public CompletableFuture<Boolean> cancel(String customer, long number) {
    return call(CANCEL, customer, number, 0);
  }

  @Override
  public CompletableFuture<Plan> plan() {
    return submit(LOOK, 0, 0, 0)
        .thenApply(state -> new Plan(owners(state, HELD), owners(state, SOLD)));
  }

  private static Map<Integer, String> owners(byte[] state, int column) {
    Map<Integer, String> owners = new TreeMap<>();
    for (int row = 0; row < CUSTOMERS.size(); row++) {
      long seats = ByteBuffer.wrap(state).asLongBuffer().get(row * COLUMNS + column);
      for (int seat = 1; seat <= SEATS; seat++) {
        if ((seats & (1L << seat)) != 0) {
          owners.put(seat, CUSTOMERS.get(row));
        }
      }
    }
    return owners;
  }

  private CompletableFuture<Boolean> call(int kind, String customer, long number, long seats) {
    return submit(kind, CUSTOMERS.indexOf(customer), number, seats)
        .thenApply(result -> result[0] == 1);
  }

  private CompletableFuture<byte[]> submit(int kind, int row, long number, long seats) {
    ByteBuffer command =
        ByteBuffer.allocate(24).putInt(kind).putInt(row).putLong(number).putLong(seats);
    return raft.submit(command.array(), Duration.ZERO).thenApply(Applied::result);
  }

  @Override
  public List<byte[]> apply(List<Command> batch) {
    return batch.stream()
        .map(each -> apply(ByteBuffer.wrap(each.data()), each.timeMillis()))
        .toList();
  }

  private byte[] apply(ByteBuffer command, long now) {
    long taken = 0;
    for (long[] row : rows) {
      row[HELD] = row[END] <= now ? 0 : row[HELD];
      taken |= row[HELD] | row[SOLD];
    }
    int kind = command.getInt();
    if (kind == LOOK) {
      return bytes();
    }
    long[] row = rows[command.getInt()];
    long number = command.getLong();
    long seats = command.getLong();
    if (number > row[NUMBER]) {
      boolean succeeds = kind == RESERVE ? row[HELD] == 0 && (taken & seats) == 0 : row[HELD] != 0;
      if (succeeds) {
        row[SOLD] |= kind == PAY ? row[HELD] : 0;
        row[HELD] = seats;
        row[END] = now + HOLD.toMillis();
      }
      row[NUMBER] = number;
      row[ANSWER] = succeeds ? 1 : 0;
    }
    return new byte[] {(byte) row[ANSWER]};
  }

  private byte[] bytes() {
    ByteBuffer state = ByteBuffer.allocate(rows.length * COLUMNS * Long.BYTES);
    var numbers = state.asLongBuffer();
    for (long[] row : rows) {
      numbers.put(row);
    }
    return state.array();
  }

  @Override
  public Snapshot snapshot() {
    byte[] state = bytes();
    return Snapshot.frozen(Snapshot.ofData(out -> out.write(state)));
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    var numbers = ByteBuffer.wrap(snapshot.readAllBytes()).asLongBuffer();
    for (long[] row : rows) {
      numbers.get(row);
    }
  }
}
