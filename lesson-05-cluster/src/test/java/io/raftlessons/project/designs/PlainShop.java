package io.raftlessons.project.designs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.raftlessons.core.Role;
import io.raftlessons.membership.ReadLevel;
import io.raftlessons.project.Shop;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.replication.UnknownCommandException;
import io.raftlessons.snapshots.Raft;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Our solution of the project. Commands and snapshots are text. Reservations end by log time, which
 * the leader's ticks bring to an idle state machine.
 */
public final class PlainShop implements Shop {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration TICK = Duration.ofMillis(500);

  private final Seats state = new Seats();
  private Raft raft;
  private Timer timer;

  @Override
  public StateMachine machine() {
    return state;
  }

  @Override
  public void start(Raft raft, Timer timer) {
    this.raft = raft;
    this.timer = timer;
    tick();
  }

  private void tick() {
    if (raft.state() == Role.LEADER) {
      var unused = submit("tick"); // The next tick makes up for a lost one.
    }
    timer.schedule(TICK, this::tick);
  }

  @Override
  public CompletableFuture<Boolean> reserve(String customer, long number, Set<Integer> seats) {
    String list = seats.stream().map(String::valueOf).collect(joining(" "));
    return submit("reserve " + customer + " " + number + " " + list);
  }

  @Override
  public CompletableFuture<Boolean> pay(String customer, long number) {
    return submit("pay " + customer + " " + number);
  }

  @Override
  public CompletableFuture<Boolean> cancel(String customer, long number) {
    return submit("cancel " + customer + " " + number);
  }

  @Override
  public CompletableFuture<Plan> plan() {
    return raft.read(ReadLevel.LINEARIZABLE, state::plan, TIMEOUT);
  }

  private CompletableFuture<Boolean> submit(String command) {
    return raft.submit(command.getBytes(UTF_8), TIMEOUT)
        .thenApply(applied -> Boolean.parseBoolean(new String(applied.result(), UTF_8)));
  }

  /** A reserved seat. Its end is a log time in milliseconds. */
  private record Hold(String customer, long end) {}

  /** The latest call of a customer. */
  private record Session(long number, boolean answer) {}

  private static final class Seats implements StateMachine {
    private final Map<Integer, Hold> holds = new TreeMap<>();
    private final Map<Integer, String> sold = new TreeMap<>();
    private final Map<String, Session> sessions = new TreeMap<>();

    @Override
    public List<byte[]> apply(List<Command> batch) {
      return batch.stream()
          .map(command -> String.valueOf(applyOnce(command)).getBytes(UTF_8))
          .toList();
    }

    private boolean applyOnce(Command command) {
      holds.values().removeIf(hold -> hold.end() <= command.timeMillis());
      String[] words = new String(command.data(), UTF_8).split(" ", -1);
      if (words[0].equals("tick")) {
        return true;
      }
      String customer = words[1];
      long number = Long.parseLong(words[2]);
      Session latest = sessions.get(customer);
      if (latest != null && number <= latest.number()) {
        return latest.answer(); // Nobody reads the answer to an older call.
      }
      boolean answer =
          switch (words[0]) {
            case "reserve" -> reserve(customer, seatsIn(words), command.timeMillis());
            case "pay" -> pay(customer);
            case "cancel" -> release(customer);
            default -> throw new UnknownCommandException(command);
          };
      sessions.put(customer, new Session(number, answer));
      return answer;
    }

    private static List<Integer> seatsIn(String[] words) {
      return Stream.of(words).skip(3).map(Integer::valueOf).toList();
    }

    private boolean reserve(String customer, List<Integer> seats, long now) {
      if (!seatsOf(customer).isEmpty() || !seats.stream().allMatch(this::isFree)) {
        return false;
      }
      seats.forEach(seat -> holds.put(seat, new Hold(customer, now + HOLD.toMillis())));
      return true;
    }

    private boolean isFree(int seat) {
      return !holds.containsKey(seat) && !sold.containsKey(seat);
    }

    private boolean pay(String customer) {
      seatsOf(customer).forEach(seat -> sold.put(seat, customer));
      return release(customer);
    }

    private boolean release(String customer) {
      return holds.keySet().removeAll(seatsOf(customer));
    }

    private List<Integer> seatsOf(String customer) {
      return holds.keySet().stream()
          .filter(seat -> holds.get(seat).customer().equals(customer))
          .toList();
    }

    Plan plan() {
      Map<Integer, String> reserved = new TreeMap<>();
      holds.forEach((seat, hold) -> reserved.put(seat, hold.customer()));
      return new Plan(reserved, sold);
    }

    @Override
    public Snapshot snapshot() {
      return Snapshot.ofText(out -> out.write(text()));
    }

    private String text() {
      StringBuilder text = new StringBuilder();
      holds.forEach((seat, hold) -> text.append(line("hold", seat, hold.customer(), hold.end())));
      sold.forEach((seat, customer) -> text.append(line("sold", seat, customer)));
      sessions.forEach(
          (customer, call) -> text.append(line("call", customer, call.number(), call.answer())));
      return text.toString();
    }

    private static String line(Object... words) {
      return Stream.of(words).map(String::valueOf).collect(joining(" ", "", "\n"));
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      holds.clear();
      sold.clear();
      sessions.clear();
      for (String line : new String(snapshot.readAllBytes(), UTF_8).lines().toList()) {
        String[] words = line.split(" ", -1);
        switch (words[0]) {
          case "hold" ->
              holds.put(Integer.valueOf(words[1]), new Hold(words[2], Long.parseLong(words[3])));
          case "sold" -> sold.put(Integer.valueOf(words[1]), words[2]);
          case "call" ->
              sessions.put(
                  words[1], new Session(Long.parseLong(words[2]), Boolean.parseBoolean(words[3])));
          default -> throw new IOException("the snapshot has an unknown line: " + line);
        }
      }
    }
  }
}
