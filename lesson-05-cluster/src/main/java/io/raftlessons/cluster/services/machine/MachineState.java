package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.idempotency.KeyTable;
import io.raftlessons.cluster.services.ServiceDirectory;
import io.raftlessons.cluster.services.machine.Outboxes.Channel;
import io.raftlessons.cluster.services.machine.wire.EndedInvocation;
import io.raftlessons.cluster.services.machine.wire.Message;
import io.raftlessons.replication.keyvalue.PersistentMap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;

/**
 * The whole state of one machine. Immutable. Everything else that the machine stores follows from
 * it.
 *
 * @param time the log time of the last command, in milliseconds
 * @param epoch the highest epoch of a leader
 * @param limits the version of the limits; see {@link Limits#NEWEST}
 * @param heap the heap for which the limits are; see {@link Limits#forHeap}
 * @param order the highest order that a deployment or an invocation has received
 * @param running the invocations that have not ended, by id
 * @param ended the invocations that have ended, by id
 * @param histories the last states of the ended invocations whose journals are still stored, by id
 * @param keys the idempotency keys and workflows; see {@link CallKeys}
 * @param evicted the ids of further calls that have ended
 * @param place the Raft group or the partition to which this state belongs
 * @param channels what this machine has exchanged with each place; empty before the division
 */
public record MachineState(
    long time,
    long epoch,
    int limits,
    long heap,
    long order,
    ServiceDirectory directory,
    PersistentMap<ObjectId, VirtualObject> objects,
    PersistentMap<String, Invocation> running,
    PersistentMap<String, EndedInvocation> ended,
    PersistentMap<String, Invocation> histories,
    KeyTable keys,
    EvictedIds evicted,
    Placement placement,
    Place place,
    List<Channel> channels) {
  public static final MachineState EMPTY =
      new MachineState(
          0,
          0,
          0,
          0,
          0,
          ServiceDirectory.EMPTY,
          PersistentMap.empty(),
          PersistentMap.empty(),
          PersistentMap.empty(),
          PersistentMap.empty(),
          KeyTable.UNUSED,
          EvictedIds.NONE,
          Placement.NONE,
          Place.GROUP,
          List.of());

  /** Returns whether the state has rule level 0.20, so that earlier releases must not read it. */
  public boolean isRetaining() {
    return limits >= Limits.RETAINING;
  }

  /** Returns the version of the limits for the states that take over the calls of this one. */
  private int limitsAfterMove() {
    return isRetaining() ? limits : Limits.NEWEST;
  }

  /** Returns this state with a table of its keys. Builds the table if the state has none. */
  MachineState withKeys(Limits defaults) {
    return new MachineState(
        time,
        epoch,
        limits,
        heap,
        order,
        directory,
        objects,
        running,
        ended,
        histories,
        keys.isInUse() ? keys : OldStates.collectKeys(this, defaults),
        evicted,
        placement,
        place,
        channels);
  }

  /**
   * Divides the state of the Raft group. The group keeps the deployments, and has one message for
   * each partition, with which the partition begins.
   *
   * @return the state of each place
   */
  List<MachineState> divide(long cluster, int partitions) {
    Placement divided = Placement.keeping(this, cluster, partitions);
    List<PersistentMap<ObjectId, VirtualObject>> objectsOf =
        split(objects, partitions, id -> divided.of(CallKey.ofWorkflow(id)));
    List<PersistentMap<String, Invocation>> runningOf =
        split(withoutAttempts(), partitions, divided::of);
    List<PersistentMap<String, EndedInvocation>> endedOf = split(ended, partitions, divided::of);
    List<PersistentMap<String, Invocation>> historiesOf = split(histories, partitions, divided::of);
    List<Channel> unused = Collections.nCopies(partitions + 1, Channel.UNUSED);
    Outboxes first = new Outboxes(unused);
    Place.partitions(partitions).forEach(to -> first.add(to, Message.getDefaultInstance()));
    return Place.all(partitions).stream()
        .map(
            at ->
                new MachineState(
                    time,
                    0,
                    limitsAfterMove(),
                    heap,
                    order + 1,
                    directory,
                    objectsOf.get(at.number()),
                    runningOf.get(at.number()),
                    endedOf.get(at.number()),
                    historiesOf.get(at.number()),
                    at.isGroup() ? KeyTable.UNUSED : keys.of(at.partition(), partitions),
                    at.isGroup() ? EvictedIds.NONE : evicted.of(at.partition(), partitions),
                    divided,
                    at,
                    at.isGroup() ? first.view() : unused))
        .toList();
  }

  /** Returns the running invocations without the epoch, because partitions count their own. */
  private PersistentMap<String, Invocation> withoutAttempts() {
    PersistentMap<String, Invocation> all = running;
    for (PersistentMap.Entry<String, Invocation> call : running) {
      all = all.with(call.key(), call.value().with(state -> state.clearEpoch().clearAttempt()));
    }
    return all;
  }

  /** Divides a map among the places. The first result belongs to the Raft group, and is empty. */
  private static <K extends Comparable<K>, V> List<PersistentMap<K, V>> split(
      PersistentMap<K, V> all, int partitions, ToIntFunction<K> partitionOf) {
    List<PersistentMap<K, V>> parts =
        new ArrayList<>(Collections.nCopies(partitions + 1, PersistentMap.empty()));
    for (PersistentMap.Entry<K, V> entry : all) {
      int at = Place.of(partitionOf.applyAsInt(entry.key())).number();
      parts.set(at, parts.get(at).with(entry.key(), entry.value()));
    }
    return parts;
  }

  /** Merges the states of all places into one state of the Raft group, without their messages. */
  static MachineState join(List<MachineState> all, Limits defaults) {
    // States that follow the rules of version 0.4 have no table of idempotency keys. The merged
    // state then gets none either, so that their backup restores as it did in that version.
    KeyTable keys =
        all.stream()
            .map(MachineState::keys)
            .filter(KeyTable::isInUse)
            .findFirst()
            .map(used -> joinKeys(all, defaults, used.retention()))
            .orElse(KeyTable.UNUSED);
    return new MachineState(
        max(all, MachineState::time),
        0,
        (int) max(all, MachineState::limitsAfterMove),
        max(all, MachineState::heap),
        max(all, MachineState::order),
        all.get(0).directory,
        join(all, MachineState::objects),
        join(all, MachineState::running),
        join(all, MachineState::ended),
        join(all, MachineState::histories),
        keys,
        EvictedIds.join(all.stream().map(MachineState::evicted).toList()),
        keys.isInUse() ? all.get(0).placement.joined() : Placement.NONE,
        Place.GROUP,
        List.of());
  }

  private static KeyTable joinKeys(List<MachineState> all, Limits defaults, long retention) {
    return KeyTable.join(
        all.stream()
            .map(
                state ->
                    state.keys.isInUse()
                        ? state.keys
                        : OldStates.collectKeys(state, defaults).advance(state.time, retention))
            .toList());
  }

  private static long max(List<MachineState> all, ToLongFunction<MachineState> number) {
    return all.stream().mapToLong(number).max().orElseThrow();
  }

  private static <K extends Comparable<K>, V> PersistentMap<K, V> join(
      List<MachineState> all, Function<MachineState, PersistentMap<K, V>> part) {
    PersistentMap<K, V> joined = PersistentMap.empty();
    for (MachineState state : all) {
      for (PersistentMap.Entry<K, V> entry : part.apply(state)) {
        joined = joined.with(entry.key(), entry.value());
      }
    }
    return joined;
  }
}
