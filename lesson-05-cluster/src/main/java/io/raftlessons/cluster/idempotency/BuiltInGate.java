package io.raftlessons.cluster.idempotency;

import com.google.common.base.Utf8;
import com.google.protobuf.ByteString;
import io.raftlessons.cluster.idempotency.KeyTable.Key;
import io.raftlessons.cluster.idempotency.StoredReplies.Stored;
import io.raftlessons.cluster.log.Rules;
import io.raftlessons.cluster.log.Rules.Rule;
import io.raftlessons.cluster.log.wire.Room;
import io.raftlessons.replication.keyvalue.KeyValueMachine;
import io.raftlessons.replication.keyvalue.KeyValueMachine.KeyedReply;
import io.raftlessons.replication.keyvalue.KeyValuePartitions.Division;
import io.raftlessons.replication.keyvalue.RequestDigest;
import io.raftlessons.replication.keyvalue.wire.CompareAndSet;
import io.raftlessons.replication.keyvalue.wire.Reply;
import io.raftlessons.replication.keyvalue.wire.Reply.Refusal;
import io.raftlessons.replication.keyvalue.wire.Reply.Status;
import io.raftlessons.replication.keyvalue.wire.Request;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a request for the built-in services of one partition is carried out. The gate
 * answers a repeated request from its idempotency key, and refuses a new one if the cluster has no
 * room for its key or its data.
 *
 * <p>All methods must be called on one loop, unless they say otherwise.
 */
public final class BuiltInGate implements KeyValueMachine.Gate {
  /** How far the time of the key-value machine may be ahead of log time, in milliseconds. */
  private static final long MOST_AHEAD = 60_000;

  /**
   * The replies that follow from one number. A key stores the position in this list and the number,
   * so these replies stay as long as their keys. Snapshots contain the positions: only append.
   */
  private static final List<LongFunction<Reply>> SHORT_REPLIES =
      List.of(
          number -> Reply.newBuilder().setNumber(number).build(),
          number -> Reply.newBuilder().setNumber(number).setText(Long.toString(number)).build(),
          number -> Reply.newBuilder().setSwapped(true).build(),
          number -> Reply.newBuilder().setStatus(Status.NOT_FOUND).build());

  /** The bits of {@link Key#first} for the position of a short reply. The others are a digest. */
  private static final int FORM = 0xff;

  /** The position that says that {@link #replies} has the reply, or had it. */
  private static final int LONG_REPLY = FORM;

  private final KeyValueMachine machine;
  private final RequestDigest digest = new RequestDigest();
  private volatile KeyTable keys = KeyTable.UNUSED;
  private StoredReplies replies = new StoredReplies();

  /** The heap of {@link #replies} in bytes. Other threads may read it. */
  private volatile long replyBytes;

  /** What the leader has said about the current record. */
  private Room room = Room.getDefaultInstance();

  public BuiltInGate(KeyValueMachine machine) {
    this.machine = machine;
  }

  /** Returns whether the log has had a record with a {@link Room}. Until then, no gate is used. */
  public boolean isInUse() {
    return keys.isInUse();
  }

  /**
   * Prepares the next record of the partition.
   *
   * @param newRoom empty in a record of rule level 0.4
   */
  public void advance(long logTimeMillis, Room newRoom) {
    room = newRoom;
    if (room.getRetention() == 0) {
      keys = isInUse() ? keys.advance(logTimeMillis, keys.retention()) : keys;
      return;
    }
    keys = keys.advance(logTimeMillis, room.getRetention());
    adoptKeysOfVersion04();
    replies.removeOldestWhile(
        oldest -> replies.heapBytes() > room.getReplyBytes() || keys.get(oldest.key()) == null);
    replyBytes = replies.heapBytes();
  }

  /** Moves the keys that records without a room have left in the machine into the table. */
  private void adoptKeysOfVersion04() {
    // Version 0.4 has stamped records with the wall clock of their leader, which may have been far
    // ahead. Without these lines, sessions and keys would not expire until that time.
    machine.rewind(keys.time() + MOST_AHEAD);
    for (KeyedReply old : machine.takeIdempotencyKeys()) {
      Expiry expiry = Expiry.since(Math.min(old.time(), keys.time()));
      remember(hash(old.key()), expiry, shorten(old.digest()), old.reply());
    }
  }

  /** Returns whether a record at this time would let keys expire or move them into the table. */
  public boolean isOutdated(long logTimeMillis, Room newRoom) {
    return isInUse()
        ? keys.isOutdated(logTimeMillis, newRoom.getRetention())
        : machine.heapBytes() > 0;
  }

  @Override
  public Reply pass(Request request, Function<Request, Reply> operation) {
    if (request.getIdempotencyKey().isEmpty()) {
      return lacksRoom(request) ? refuse(Refusal.NO_ROOM_FOR_DATA) : operation.apply(request);
    }
    KeyHash hash = hash(request.getIdempotencyKey());
    Request identity =
        Rules.of(room).has(Rule.IDENTITY_IGNORES_RETENTION)
            ? request.toBuilder().clearRetention().build()
            : request;
    long asked = shorten(digest.of(identity.toByteString()));
    Key known = keys.get(hash);
    if (known != null) {
      return isRepeated(known, request, asked) ? repeat(known) : reused();
    }
    if (request.getRetention() == Expiry.KNOWN_KEY_ONLY) {
      return Reply.newBuilder().setStatus(Status.INVALID).setText(Refusals.KEY_UNKNOWN).build();
    }
    if (lacksRoom(request)) {
      return refuse(Refusal.NO_ROOM_FOR_DATA);
    }
    if (room.getRefuseKeys()) {
      return refuse(Refusal.NO_ROOM_FOR_KEYS);
    }
    Reply reply = operation.apply(request);
    long wanted = request.getRetention();
    // Records of version 0.5 must replay with its rule: no retention exceeds that of the cluster.
    boolean isOwn =
        wanted > 0 && (Rules.of(room).has(Rule.WANTED_RETENTION) || wanted < keys.retention());
    long start = Expiry.start(keys.time(), room.getQuorumTime());
    remember(hash, isOwn ? Expiry.at(start + wanted) : Expiry.since(start), asked, reply);
    return reply;
  }

  private static KeyHash hash(String idempotencyKey) {
    return KeyHash.of(Division.routeOfIdempotencyKey(idempotencyKey), idempotencyKey);
  }

  private static long shorten(ByteString digest) {
    return digest.asReadOnlyByteBuffer().getLong() & ~FORM;
  }

  private void remember(KeyHash hash, Expiry expiry, long asked, Reply reply) {
    for (int form = 0; form < SHORT_REPLIES.size(); form++) {
      if (SHORT_REPLIES.get(form).apply(reply.getNumber()).equals(reply)) {
        keys = keys.with(new Key(hash, expiry, asked | form, reply.getNumber()));
        return;
      }
    }
    keys = keys.with(new Key(hash, expiry, asked | LONG_REPLY, 0));
    replies.put(new Stored(hash, keys.time(), reply));
    replyBytes = replies.heapBytes();
  }

  /** Returns whether a request has the operation for which a key was stored. */
  private boolean isRepeated(Key known, Request request, long asked) {
    long stored = known.first() & ~FORM;
    return stored == asked
        || (Rules.of(room).has(Rule.IDENTITY_IGNORES_RETENTION)
            && OldDigests.of(request).anyMatch(old -> shorten(old) == stored));
  }

  private static Reply reused() {
    return Reply.newBuilder()
        .setStatus(Status.KEY_REUSED)
        .setText("the idempotency key was used before with another operation")
        .build();
  }

  private Reply repeat(Key known) {
    int form = (int) (known.first() & FORM);
    Reply reply =
        form == LONG_REPLY
            ? replies.get(known.hash())
            : SHORT_REPLIES.get(form).apply(known.second());
    if (reply == null) {
      return refuse(Refusal.REPLY_DELETED);
    }
    // Sessions store their replies, so all replicas must build the same one.
    return Rules.of(room).has(Rule.REPLY_HAS_KEY_EXPIRY)
        ? reply.toBuilder().setKeyExpires(known.expiry().end(keys.retention())).build()
        : reply;
  }

  /** Returns whether the cluster is full and the request would add data. */
  private boolean lacksRoom(Request request) {
    if (!room.getRefuseData()) {
      return false;
    }
    String old = machine.value(Division.keyOf(request));
    return switch (request.getOperationCase()) {
      case PUT -> isLonger(request.getPut().getValue(), old);
      case COMPARE_AND_SET -> {
        CompareAndSet change = request.getCompareAndSet();
        boolean swaps = change.hasExpect() ? change.getExpect().equals(old) : old == null;
        yield swaps && isLonger(change.getValue(), old);
      }
      case ADD -> old == null; // A number that exists can grow by a few digits only.
      case APPEND -> true;
      case GET, DELETE, GREET, OPERATION_NOT_SET -> false;
    };
  }

  private static boolean isLonger(String value, @Nullable String old) {
    return old == null || Utf8.encodedLength(value) > Utf8.encodedLength(old);
  }

  private static Reply refuse(Refusal why) {
    String text =
        switch (why) {
          case NO_ROOM_FOR_KEYS -> Refusals.KEYS_FULL;
          case REPLY_DELETED -> Refusals.OUTPUT_DELETED;
          default -> Refusals.CLUSTER_FULL;
        };
    return Reply.newBuilder().setStatus(Status.FULL).setRefusal(why).setText(text).build();
  }

  /** Returns the number of keys. May be called on any thread. */
  public int keys() {
    return keys.size();
  }

  /** Returns the heap of the replies beside the keys, in bytes. May be called on any thread. */
  public long replyBytes() {
    return replyBytes;
  }

  BuiltInState.Part state() {
    return new BuiltInState.Part(keys, replies.list());
  }

  /** Replaces the keys and replies by those that a snapshot has for a partition. */
  public void restore(BuiltInState state, int partition) {
    keys = state.part(partition).keys();
    replies = new StoredReplies();
    state.part(partition).replies().forEach(replies::put);
    replyBytes = replies.heapBytes();
  }
}
