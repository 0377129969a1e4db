package io.raftlessons.cluster.services.machine;

import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.services.machine.wire.Message;
import io.raftlessons.replication.keyvalue.PersistentMap;
import java.util.ArrayList;
import java.util.List;

/**
 * The messages that one machine has sent to the machines of other partitions. The messages for each
 * receiver have consecutive numbers from 1, and stay here until the receiver takes them.
 */
final class Outboxes {
  /** About what a message needs in memory in addition to its bytes. */
  private static final long OVERHEAD = 256;

  /**
   * What a machine has exchanged with another one. Immutable.
   *
   * @param sent the number of the last message for the other machine
   * @param received the number of the last message that this machine has taken from the other one
   * @param outbox the messages that the other machine has not taken on this node, by number
   */
  record Channel(long sent, long received, PersistentMap<Long, Message> outbox) {
    static final Channel UNUSED = new Channel(0, 0, PersistentMap.empty());
  }

  /**
   * The channels by the number of the other machine's place; empty while the Raft group has all
   * invocations.
   */
  private final List<Channel> channels;

  /**
   * The size of all messages in bytes. Commands must not depend on it, because the receivers take
   * their messages at another moment on each node.
   */
  private long weight;

  /** The part of {@link #weight} that is charged to the {@link Allowance}. */
  private long allowanceWeight;

  Outboxes(List<Channel> channels) {
    this.channels = new ArrayList<>(channels);
    channels.forEach(channel -> channel.outbox().forEach(entry -> count(entry.value(), 1)));
  }

  void add(Place receiver, Message message) {
    Channel old = channels.get(receiver.number());
    long number = old.sent() + 1;
    channels.set(
        receiver.number(), new Channel(number, old.received(), old.outbox().with(number, message)));
    count(message, 1);
  }

  /** Removes and returns the messages for a receiver up to this number. */
  List<Message> take(Place receiver, long number) {
    List<Message> taken = new ArrayList<>();
    Channel old = channels.get(receiver.number());
    PersistentMap<Long, Message> rest = old.outbox();
    for (PersistentMap.Entry<Long, Message> entry : old.outbox()) {
      if (entry.key() > number) {
        break; // The receiver's log decides when it gets this message, not the speed of this node.
      }
      taken.add(entry.value());
      rest = rest.without(entry.key());
      count(entry.value(), -1);
    }
    channels.set(receiver.number(), new Channel(old.sent(), old.received(), rest));
    return taken;
  }

  /** Records that this machine has taken the messages of a sender up to this number. */
  void received(Place sender, long number) {
    Channel old = channels.get(sender.number());
    channels.set(
        sender.number(), new Channel(old.sent(), Math.max(number, old.received()), old.outbox()));
  }

  Channel with(Place other) {
    return channels.isEmpty() ? Channel.UNUSED : channels.get(other.number());
  }

  List<Channel> view() {
    return List.copyOf(channels);
  }

  long weight() {
    return weight;
  }

  long allowanceWeight() {
    return allowanceWeight;
  }

  private void count(Message message, int sign) {
    long bytes = sign * (OVERHEAD + message.getSerializedSize());
    weight += bytes;
    allowanceWeight += message.getUsesAllowance() ? bytes : 0;
  }
}
