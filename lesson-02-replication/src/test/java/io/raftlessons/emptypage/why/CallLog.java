package io.raftlessons.emptypage.why;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.store.ReadServer.ReadOutside;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Records the calls to a solution and from it, without the help of the checker. */
final class CallLog {
  /**
   * A call of an interface's method, or one of the events "leads", "steps down" and "throws".
   *
   * @param move the number of the story's move in which the call was made
   * @param server the server that was called or has called; -1 for a store
   */
  record Call(int move, int server, String method, List<Object> arguments) {
    int number(int position) {
      return (Integer) arguments.get(position);
    }
  }

  final List<Call> calls = new ArrayList<>();

  /** The newest instance of each server. */
  final Map<Integer, RaftServer> servers = new TreeMap<>();

  /** The servers that have led after their last call. */
  private final Set<Integer> leaders = new TreeSet<>();

  private int move;

  void beginMove(int number) {
    move = number;
  }

  /** Returns a solution that behaves like the given one, and records its calls here. */
  Implementation watch(Implementation solution) {
    return new Implementation(
        (me, size, saved, snapshot, outside) -> {
          leaders.remove(me);
          add(me, "start");
          ReadOutside watched = watch(ReadOutside.class, outside, me);
          try {
            RaftServer server = solution.raft().start(me, size, saved, snapshot, watched);
            servers.put(me, server);
            return watch(RaftServer.class, server, me);
          } catch (RuntimeException e) {
            add(me, "throws", e);
            throw e;
          }
        },
        solution
            .store()
            .map(
                store ->
                    outside ->
                        watch(
                            Store.class, store.apply(watch(StoreOutside.class, outside, -1)), -1)),
        solution.ingress(),
        solution.archive(),
        solution.guard());
  }

  private <T> T watch(Class<T> type, T target, int server) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          add(server, method.getName(), arguments == null ? new Object[0] : arguments);
          try {
            return method.invoke(target, arguments);
          } catch (InvocationTargetException e) {
            add(server, "throws", e.getCause());
            throw e.getCause();
          } finally {
            if (target instanceof RaftServer raft) {
              noteRole(server, raft.isLeader());
            }
          }
        };
    // The checker asks which of the lessons' interfaces a server implements.
    Class<?>[] interfaces =
        type == RaftServer.class ? target.getClass().getInterfaces() : new Class<?>[] {type};
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), interfaces, handler));
  }

  private void noteRole(int server, boolean leads) {
    if (leads ? leaders.add(server) : leaders.remove(server)) {
      add(server, leads ? "leads" : "steps down");
    }
  }

  private void add(int server, String method, Object... arguments) {
    calls.add(new Call(move, server, method, List.of(arguments)));
  }
}
