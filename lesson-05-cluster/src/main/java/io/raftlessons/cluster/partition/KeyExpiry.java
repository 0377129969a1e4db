package io.raftlessons.cluster.partition;

import io.raftlessons.cluster.capacity.Capacity;
import io.raftlessons.cluster.log.wire.Room;
import io.raftlessons.cluster.services.ServiceCommands;
import io.raftlessons.cluster.services.machine.ClusterMachine;
import io.raftlessons.cluster.services.wire.Due;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.runtime.EventLoop;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets idempotency keys expire in partitions without requests. Only a record moves the time of a
 * partition, so the keys of an idle one would occupy their room for ever.
 *
 * @param apply the loop of the state machine
 */
public record KeyExpiry(
    EventLoop apply, Partitions partitions, ClusterMachine machine, Capacity capacity) {
  private static final long CHECK_NANOS = 1_000_000_000;
  private static final Logger log = LoggerFactory.getLogger(KeyExpiry.class);

  /** Appends a record whenever a partition that this node leads needs one. */
  public void start() {
    apply.schedule(CHECK_NANOS, this::check);
  }

  private void check() {
    start();
    OptionalLong time = partitions.logTime();
    Optional<Room> room = capacity.room();
    if (time.isEmpty() || room.isEmpty()) {
      return;
    }
    List<Partition> all = partitions.list();
    for (int number = 0; number < all.size(); number++) {
      if (all.get(number).led() != null
          && machine.isOutdated(number, time.getAsLong(), room.get())) {
        append(all.get(number));
      }
    }
  }

  private static void append(Partition partition) {
    ServiceCommand due = ServiceCommand.newBuilder().setDue(Due.getDefaultInstance()).build();
    partition
        .append(ServiceCommands.encode(due))
        .whenComplete(
            (reply, failure) -> {
              if (failure != null) {
                log.debug("the keys of a partition expire at the next check", failure);
              }
            });
  }
}
