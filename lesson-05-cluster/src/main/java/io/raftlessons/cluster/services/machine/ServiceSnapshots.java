package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.services.machine.CheckedMessages.check;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.group.Place;
import io.raftlessons.cluster.idempotency.KeyTable;
import io.raftlessons.cluster.services.ServiceDirectory;
import io.raftlessons.cluster.services.machine.Outboxes.Channel;
import io.raftlessons.cluster.services.machine.wire.ChannelState;
import io.raftlessons.cluster.services.machine.wire.EndedInvocation;
import io.raftlessons.cluster.services.machine.wire.InvocationState;
import io.raftlessons.cluster.services.machine.wire.JournalEntry;
import io.raftlessons.cluster.services.machine.wire.Message;
import io.raftlessons.cluster.services.machine.wire.ObjectState;
import io.raftlessons.cluster.services.machine.wire.Promise;
import io.raftlessons.cluster.services.machine.wire.ServicesHeader;
import io.raftlessons.cluster.services.machine.wire.StateValue;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.Completion;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.replication.keyvalue.PersistentMap;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the state of the machine. {@code services_state.proto} describes the format. The
 * same state always gives the same bytes, so replicas can compare their snapshots.
 */
public final class ServiceSnapshots {
  private ServiceSnapshots() {}

  /** Writes the states of all places, but neither flushes nor closes the stream. */
  public static void write(List<MachineState> states, OutputStream stream) throws IOException {
    for (MachineState state : states) {
      write(state, stream);
    }
  }

  private static void write(MachineState state, OutputStream stream) throws IOException {
    CRC32C checksum = new CRC32C();
    OutputStream out = new CheckedOutputStream(stream, checksum);
    ServicesHeader.Builder header = ServicesHeader.newBuilder();
    for (Channel channel : state.channels()) {
      ChannelState.Builder stored =
          header.addChannelsBuilder().setSent(channel.sent()).setReceived(channel.received());
      channel.outbox().forEach(message -> stored.addOutbox(message.key()));
    }
    if (state.place().isGroup()) {
      header
          .setCluster(state.placement().cluster())
          .addAllEarlierKeys(state.placement().earlierKeys());
    }
    header
        .setTime(state.time())
        .setEpoch(state.epoch())
        .setLimits(state.limits())
        .setHeap(state.heap())
        .setOrder(state.order())
        .setDeployments(state.directory().deployments().size())
        .setObjects(state.objects().size())
        .setInvocations(state.running().size())
        .setEnded(state.ended().size())
        .setHistories(state.histories().size())
        .setKeyTable(state.keys().isInUse())
        .setEvictedIds(state.evicted().table().size() > 0)
        .setEvictedIdsIncompleteUntil(state.evicted().incompleteUntil())
        .build()
        .writeDelimitedTo(out);
    for (Deployment deployment : state.directory().deployments().values()) {
      deployment.writeDelimitedTo(out);
    }
    for (PersistentMap.Entry<ObjectId, VirtualObject> object : state.objects()) {
      stored(object.key(), object.value()).writeDelimitedTo(out);
    }
    for (PersistentMap.Entry<String, Invocation> running : state.running()) {
      write(running.value(), out);
    }
    for (PersistentMap.Entry<String, EndedInvocation> ended : state.ended()) {
      ended.value().writeDelimitedTo(out);
    }
    for (PersistentMap.Entry<String, Invocation> past : state.histories()) {
      write(past.value(), out);
    }
    for (Channel channel : state.channels()) {
      for (PersistentMap.Entry<Long, Message> message : channel.outbox()) {
        message.value().writeDelimitedTo(out);
      }
    }
    if (state.keys().isInUse()) {
      state.keys().writeTo(new DataOutputStream(out));
    }
    if (header.getEvictedIds()) {
      state.evicted().table().writeTo(new DataOutputStream(out));
    }
    stream.write(ByteBuffer.allocate(Integer.BYTES).putInt((int) checksum.getValue()).array());
  }

  private static ObjectState stored(ObjectId id, VirtualObject object) {
    ObjectState.Builder stored = ObjectState.newBuilder().setService(id.service()).setKey(id.key());
    for (PersistentMap.Entry<String, ByteString> value : object.values()) {
      stored.addValues(
          StateValue.newBuilder().setKey(VirtualObject.bytes(value.key())).setValue(value.value()));
    }
    for (PersistentMap.Entry<String, Completion> promise : object.promises()) {
      stored.addPromises(
          Promise.newBuilder().setName(promise.key()).setResult(promise.value().toByteString()));
    }
    Retention retention = object.retention();
    if (retention != null) {
      stored.setRetainedUntil(retention.expires()).setFinishedRun(retention.run());
    }
    return stored.build();
  }

  private static void write(Invocation invocation, OutputStream out) throws IOException {
    invocation.state().toBuilder()
        .setEntries(invocation.journal().size())
        .build()
        .writeDelimitedTo(out);
    for (PersistentMap.Entry<Integer, Frame> entry : invocation.journal().entries()) {
      JournalEntry.newBuilder()
          .setType(entry.value().type())
          .setContent(entry.value().content())
          .setTime(entry.value().time())
          .build()
          .writeDelimitedTo(out);
    }
  }

  /**
   * Reads the states of all places up to their end, and no further. The states share each unchanged
   * value, journal entry and output with the states that they will replace.
   *
   * @param held the current states of this node, by place; may be empty
   * @throws IOException if the stream ends early or is damaged
   */
  public static List<MachineState> read(InputStream stream, List<MachineState> held)
      throws IOException {
    try {
      List<MachineState> states = new ArrayList<>();
      do {
        MachineState old =
            states.size() < held.size() ? held.get(states.size()) : MachineState.EMPTY;
        states.add(read(new CheckedMessages(stream), states, old));
      } while (states.size() < states.get(0).channels().size());
      return states;
    } catch (InvalidProtocolBufferException e) {
      throw new IOException("snapshot is damaged: a message cannot be read", e);
    } catch (EOFException e) {
      throw new IOException("snapshot ends early", e);
    }
  }

  private static MachineState read(CheckedMessages in, List<MachineState> before, MachineState old)
      throws IOException {
    ServicesHeader header = in.next(ServicesHeader.parser());
    List<Deployment> deployments = new ArrayList<>();
    for (long i = 0; i < header.getDeployments(); i++) {
      deployments.add(in.next(Deployment.parser()));
    }
    PersistentMap<ObjectId, VirtualObject> objects = readObjects(in, header.getObjects(), old);
    PersistentMap<String, Invocation> running = readInvocations(in, header.getInvocations(), old);
    PersistentMap<String, EndedInvocation> ended = readEnded(in, header.getEnded(), old);
    PersistentMap<String, Invocation> histories = readInvocations(in, header.getHistories(), old);
    List<Channel> channels = readChannels(in, header);
    KeyTable keys = header.getKeyTable() ? KeyTable.read(in.numbers()) : KeyTable.UNUSED;
    KeyTable evicted = header.getEvictedIds() ? KeyTable.read(in.numbers()) : KeyTable.UNUSED;
    in.readChecksum();
    ServiceDirectory directory = Deployments.directoryOf(deployments);
    check(directory.deployments().size() == deployments.size(), "deployment twice");
    check(header.getTime() >= 0 && header.getOrder() > 0, "time or order");
    return new MachineState(
        header.getTime(),
        header.getEpoch(),
        header.getLimits(),
        header.getHeap(),
        header.getOrder(),
        directory,
        objects,
        running,
        ended,
        histories,
        keys,
        new EvictedIds(evicted, header.getEvictedIdsIncompleteUntil()),
        before.isEmpty()
            ? new Placement(
                header.getCluster(),
                Math.max(0, channels.size() - 1),
                new TreeSet<>(header.getEarlierKeysList()))
            : before.get(0).placement(),
        new Place(before.size()),
        channels);
  }

  private static List<Channel> readChannels(CheckedMessages in, ServicesHeader header)
      throws IOException {
    List<Channel> channels = new ArrayList<>();
    for (ChannelState stored : header.getChannelsList()) {
      PersistentMap<Long, Message> outbox = PersistentMap.empty();
      for (long number : stored.getOutboxList()) {
        outbox = outbox.with(number, in.next(Message.parser()));
      }
      channels.add(new Channel(stored.getSent(), stored.getReceived(), outbox));
    }
    return channels;
  }

  private static PersistentMap<ObjectId, VirtualObject> readObjects(
      CheckedMessages in, long count, MachineState old) throws IOException {
    List<ObjectId> ids = new ArrayList<>();
    List<VirtualObject> objects = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      ObjectState stored = in.next(ObjectState.parser());
      ObjectId id = new ObjectId(stored.getService(), stored.getKey());
      VirtualObject held = Objects.requireNonNullElse(old.objects().get(id), VirtualObject.EMPTY);
      VirtualObject object = VirtualObject.EMPTY;
      for (StateValue value : stored.getValuesList()) {
        object = object.with(value.getKey(), shared(value.getValue(), held.value(value.getKey())));
      }
      for (Promise promise : stored.getPromisesList()) {
        Completion result = Completion.parseFrom(promise.getResult());
        object =
            object.withPromise(
                promise.getName(), shared(result, held.promises().get(promise.getName())));
      }
      if (stored.getRetainedUntil() > 0) {
        object =
            object.withRetention(new Retention(stored.getRetainedUntil(), stored.getFinishedRun()));
      }
      add(ids, objects, id, object);
    }
    return PersistentMap.ofSorted(ids, objects);
  }

  private static PersistentMap<String, Invocation> readInvocations(
      CheckedMessages in, long count, MachineState old) throws IOException {
    List<String> ids = new ArrayList<>();
    List<Invocation> invocations = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      InvocationState state = in.next(InvocationState.parser());
      Journal journal = readJournal(in, state.getEntries(), journalOf(state.getId(), old));
      Invocation invocation = new Invocation(state.toBuilder().clearEntries().build(), journal);
      add(ids, invocations, state.getId(), invocation);
    }
    return PersistentMap.ofSorted(ids, invocations);
  }

  private static Journal journalOf(String id, MachineState state) {
    Invocation running = state.running().get(id);
    Invocation invocation = running != null ? running : state.histories().get(id);
    return invocation == null ? Journal.EMPTY : invocation.journal();
  }

  private static Journal readJournal(CheckedMessages in, int count, Journal old)
      throws IOException {
    Journal journal = Journal.EMPTY;
    for (int i = 0; i < count; i++) {
      JournalEntry entry = in.next(JournalEntry.parser());
      Frame held = old.entries().get(i);
      ByteString content = shared(entry.getContent(), held == null ? null : held.content());
      Frame frame = new Frame(entry.getType(), 0, content, entry.getTime());
      journal =
          MessageType.isNotification(frame.type())
              ? journal.withNotification(frame, NotificationId.of(frame))
              : journal.withCommand(frame);
    }
    return journal;
  }

  private static PersistentMap<String, EndedInvocation> readEnded(
      CheckedMessages in, long count, MachineState old) throws IOException {
    List<String> ids = new ArrayList<>();
    List<EndedInvocation> invocations = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      EndedInvocation ended = in.next(EndedInvocation.parser());
      add(ids, invocations, ended.getId(), shared(ended, old.ended().get(ended.getId())));
    }
    return PersistentMap.ofSorted(ids, invocations);
  }

  /** Returns the held value if the values are equal, so that the heap has only one of them. */
  private static <T> T shared(T read, @Nullable T held) {
    return held != null && held.equals(read) ? held : read;
  }

  /** Adds an entry of a sorted map, whose keys must be in ascending order. */
  private static <K extends Comparable<K>, V> void add(List<K> keys, List<V> values, K key, V value)
      throws IOException {
    check(keys.isEmpty() || keys.get(keys.size() - 1).compareTo(key) < 0, "order of ids");
    keys.add(key);
    values.add(value);
  }
}
