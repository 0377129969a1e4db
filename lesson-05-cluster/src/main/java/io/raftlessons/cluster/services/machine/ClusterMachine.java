package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.services.machine.ServiceMachines.GROUP;

import io.raftlessons.cluster.services.ServiceCommands;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.replication.keyvalue.KeyValueMachine;
import io.raftlessons.replication.keyvalue.KeyValuePartitions;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * The whole state of a node: that of the Raft group and those of the partitions. Each of them has
 * key-value state for the built-in services, and the state of registered services.
 *
 * <p>As long as no service was ever registered, snapshots have the format of {@link
 * KeyValueMachine}. After that, a snapshot begins with a byte 0 and the number of the format. The
 * states of the registered services follow, and then the snapshot of the key-value machines.
 */
public final class ClusterMachine implements StateMachine {
  /** No snapshot of a {@link KeyValueMachine} begins with this byte. */
  private static final int WITH_SERVICES = 0;

  /**
   * This program also reads format 2, in which the Raft group has all invocations, and format 1,
   * which also has no histories of ended invocations.
   */
  private static final int FORMAT = 3;

  private static final int BUFFER_BYTES = 1 << 16;
  private static final byte[] NO_COMMAND = {};

  /** The content of a snapshot. */
  public static final class Content {
    private final List<MachineState> services;
    private final KeyValuePartitions.Content keys;

    private Content(List<MachineState> services, KeyValuePartitions.Content keys) {
      this.services = services;
      this.keys = keys;
    }
  }

  /** Lets a simulation check each command of registered services after it is applied. */
  public interface Inspector {
    /**
     * @param place see {@link ServiceMachines#GROUP}
     * @param index the position of the command in the log of its place
     */
    void applied(int place, long index, ServiceCommand command, ServiceReply reply);
  }

  private final KeyValueMachine group;
  private final KeyValuePartitions keys;
  private final ServiceMachines services;
  private final List<Runnable> observers = new ArrayList<>();
  private Inspector inspector = (place, index, command, reply) -> {};

  /**
   * @param limits the limits of each key-value machine
   */
  public ClusterMachine(
      KeyValuePartitions.Division division,
      KeyValueMachine.Limits limits,
      SuspensionRules.Factory rules) {
    group = new KeyValueMachine(limits);
    keys = new KeyValuePartitions(division, group, limits);
    services = new ServiceMachines(division.cluster(), division.count(), Limits.defaults(), rules);
  }

  /**
   * Runs the observer now, and again after each batch of the Raft group and each restore. Call this
   * method on the loop that applies the commands.
   */
  public void observe(Runnable observer) {
    observers.add(observer);
    observer.run();
  }

  /**
   * Reports a value of the Raft group if it exists, and again after each change. The report comes
   * from this node's own state, so it may be late. After a restart, old values may be reported
   * again. Call this method on the loop that applies the commands.
   */
  public void watch(String key, Consumer<String> listener) {
    String[] reported = {""};
    observe(
        () -> {
          String value = group.value(key);
          if (value != null && !value.equals(reported[0])) {
            reported[0] = value;
            listener.accept(value);
          }
        });
  }

  public void inspect(Inspector newInspector) {
    inspector = newInspector;
  }

  /** Returns the key-value state of the Raft group. */
  public KeyValueMachine group() {
    return group;
  }

  public KeyValuePartitions keys() {
    return keys;
  }

  public ServiceMachines services() {
    return services;
  }

  @Override
  public List<byte[]> apply(List<Command> batch) {
    List<byte[]> results = new ArrayList<>(batch.size());
    for (Command command : batch) {
      results.add(
          ServiceCommands.decode(command.data())
              .map(service -> apply(GROUP, command, service))
              .orElseGet(() -> keys.apply(List.of(command)).get(0)));
    }
    observers.forEach(Runnable::run);
    return results;
  }

  /**
   * Applies the next record of a partition, unless it receives a message that its sender has not
   * sent on this node yet.
   *
   * @param record has its LSN as the index
   * @return the result; empty if the record must wait
   */
  public Optional<byte[]> apply(int partition, Command record) {
    ServiceCommand command = ServiceCommands.decode(record.data()).orElse(null);
    if (command == null) {
      return Optional.of(keys.apply(partition, List.of(record)).get(0));
    }
    if (services.mustWait(partition + 1, command)) {
      return Optional.empty();
    }
    // The key-value machines count the records of the partition.
    keys.apply(partition, List.of(new Command(record.index(), 0, NO_COMMAND)));
    return Optional.of(apply(partition + 1, record, command));
  }

  private byte[] apply(int place, Command record, ServiceCommand command) {
    ServiceReply reply = services.apply(place, command, record.timeMillis());
    inspector.applied(place, record.index(), command, reply);
    return reply.toByteArray();
  }

  @Override
  public Snapshot snapshot() {
    Snapshot ofKeys = keys.snapshot();
    if (services.at(GROUP).isEmpty()) {
      return ofKeys;
    }
    List<MachineState> states = services.states();
    return stream -> {
      OutputStream out = new BufferedOutputStream(stream, BUFFER_BYTES);
      out.write(WITH_SERVICES);
      out.write(FORMAT);
      ServiceSnapshots.write(states, out);
      ofKeys.writeTo(out);
      out.flush();
    };
  }

  /**
   * {@inheritDoc}
   *
   * <p>A partition that has already applied more than the snapshot contains keeps its state.
   */
  @Override
  public void restore(InputStream snapshot) throws IOException {
    InputStream in = new BufferedInputStream(snapshot, BUFFER_BYTES);
    List<MachineState> states = readServices(in);
    long[] before = keys.next();
    keys.restore(in);
    services.restore(states, newerThan(before));
    observers.forEach(Runnable::run);
  }

  /** Takes over the partitions that are newer in the snapshot of another node. */
  public void catchUp(Content snapshot) throws IOException {
    long[] before = keys.next();
    services.requireCauses(snapshot.services, place -> before[place - 1] > 0);
    keys.catchUp(snapshot.keys);
    services.catchUp(snapshot.services, newerThan(before));
  }

  /** Returns which places have applied more records than these LSNs say. */
  private IntPredicate newerThan(long[] before) {
    return place -> place != GROUP && keys.next(place - 1) > before[place - 1];
  }

  /** Reads the snapshot of another node. May be called on any thread. */
  public static Content read(InputStream snapshot) throws IOException {
    InputStream in = new BufferedInputStream(snapshot, BUFFER_BYTES);
    return new Content(readServices(in), KeyValuePartitions.read(in));
  }

  /** Returns the number of values of the built-in services in a snapshot. */
  public static long countValues(InputStream snapshot) throws IOException {
    InputStream in = new BufferedInputStream(snapshot, BUFFER_BYTES);
    readServices(in);
    return KeyValueMachine.sizeOf(in);
  }

  /** Reads the states of the registered services, if the snapshot begins with them. */
  private static List<MachineState> readServices(InputStream in) throws IOException {
    in.mark(1);
    if (in.read() != WITH_SERVICES) {
      in.reset();
      return List.of(MachineState.EMPTY);
    }
    int format = in.read();
    if (format > FORMAT) {
      throw new IOException(
          "snapshot format %d of registered services, this server reads formats up to %d"
              .formatted(format, FORMAT));
    }
    return ServiceSnapshots.read(in);
  }
}
