package io.raftlessons.replication;

import io.raftlessons.core.Step;
import io.raftlessons.runtime.Internal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The calls that a part of the Raft core answers later, with an effect that has the same request
 * id. When the server stops, all open calls fail. Used on the raft loop, except {@link #make}.
 *
 * @param <F> a call, which is also the future of its caller
 * @hidden
 */
@Internal
public final class OpenCalls<F extends ServerFuture<?>> {
  /** The longest timeout. It is so short that a sum in nanoseconds cannot overflow. */
  private static final Duration LONGEST = Duration.ofDays(10_000);

  private final Replica replica;
  private final Map<Long, F> open = new TreeMap<>();
  private long lastId;

  /** Creates an empty table. Call this before the replica starts. */
  public OpenCalls(Replica replica) {
    this.replica = replica;
    replica.onStop(this::stop);
  }

  /**
   * Returns when a call must have its answer, in nanoseconds of the raft loop; {@link
   * Long#MAX_VALUE} for no limit.
   *
   * @param timeout zero for no limit
   */
  public static long deadline(long now, Duration timeout) {
    if (timeout.isZero() || timeout.compareTo(LONGEST) > 0) {
      return Long.MAX_VALUE;
    }
    return now + (timeout.isNegative() ? 0 : timeout.toNanos());
  }

  /**
   * Makes a call. May be called on any thread.
   *
   * @param request passes the call to its part, with the request id
   */
  public F make(F call, ObjLongConsumer<Step> request) {
    replica.call(
        step -> {
          long id = ++lastId;
          open.put(id, call);
          request.accept(step, id);
        },
        call::completeExceptionally);
    return call;
  }

  int size() {
    return open.size();
  }

  /** Returns an open call; null if it has its answer. */
  public @Nullable F get(long id) {
    return open.get(id);
  }

  /** Removes a call and answers it. Does nothing if the call has its answer. */
  public void end(long id, Consumer<F> answer) {
    F call = open.remove(id);
    if (call != null) {
      answer.accept(call);
    }
  }

  /** Removes a call and fails it. Does nothing if the call has its answer. */
  public void fail(long id, RaftException why) {
    end(id, call -> call.fail(why));
  }

  private void stop(RaftException why) {
    List.copyOf(open.values()).forEach(call -> call.fail(why));
    open.clear();
  }
}
