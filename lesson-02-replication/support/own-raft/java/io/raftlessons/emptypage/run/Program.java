package io.raftlessons.emptypage.run;

import io.raftlessons.course.UsageException;
import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Outside;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.members.MemberServer;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.store.ReadServer.ReadOutside;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Constructor;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The classes that the servers run, and the features of their lesson.
 *
 * @param reference true for our solution, false for the student's
 */
record Program(int lesson, boolean reference) {
  /** Returns whether the class may be that of chapter 1.9, which has no log. */
  boolean mayOnlyElect() {
    return lesson == 2 && !reference;
  }

  boolean hasMembers() {
    return lesson >= 3;
  }

  boolean hasSnapshots() {
    return lesson >= 4;
  }

  boolean hasStore() {
    return lesson >= 5;
  }

  /** Returns the names of all servers that can exist in this lesson. */
  List<String> serverNames() {
    int count = hasMembers() ? MemberServer.MAX_SERVERS : Servers.FIRST.size();
    return IntStream.range(0, count).mapToObj(Servers::name).toList();
  }

  /** Returns the simple names of the classes, for messages. */
  String title() {
    return simpleName("Raft") + (hasStore() ? " and " + simpleName("Store") : "");
  }

  Class<?> raftClass() throws ClassNotFoundException {
    return load("Raft");
  }

  /**
   * Loads the classes.
   *
   * @throws UsageException if a class lacks its constructor
   */
  Implementation implementation() throws ReflectiveOperationException {
    if (!hasSnapshots()) {
      List<Class<?>> arguments = List.of(int.class, int.class, Saved.class, Outside.class);
      return Implementation.of(constructor(raftClass(), RaftServer.Factory.class, arguments));
    }
    List<Class<?>> arguments =
        List.of(int.class, int.class, Saved.class, Snapshot.class, ReadOutside.class);
    Implementation raft =
        Implementation.of(constructor(raftClass(), Implementation.Constructor.class, arguments));
    if (!hasStore()) {
      return raft;
    }
    @SuppressWarnings("unchecked") // a class literal has no type arguments
    Function<StoreOutside, Store> store =
        constructor(load("Store"), Function.class, List.of(StoreOutside.class));
    return raft.withStore(store);
  }

  private String simpleName(String kind) {
    return (reference ? "Plain" : "My") + kind;
  }

  private Class<?> load(String kind) throws ClassNotFoundException {
    String prefix = RaftServer.class.getPackageName() + (hasMembers() ? ".lesson" + lesson : "");
    return Class.forName(prefix + "." + simpleName(kind), false, Program.class.getClassLoader());
  }

  /** Returns the constructor that accepts these arguments, as an instance of an interface. */
  private static <T> T constructor(Class<?> type, Class<T> as, List<Class<?>> arguments)
      throws IllegalAccessException {
    for (Constructor<?> each : type.getDeclaredConstructors()) {
      Class<?>[] parameters = each.getParameterTypes();
      if (parameters.length == arguments.size()
          && IntStream.range(0, parameters.length)
              .allMatch(i -> parameters[i].isAssignableFrom(arguments.get(i)))) {
        each.setAccessible(true);
        return MethodHandleProxies.asInterfaceInstance(
            as, MethodHandles.lookup().unreflectConstructor(each));
      }
    }
    throw new UsageException(
        "%s has no constructor that accepts %s"
            .formatted(
                type.getSimpleName(), arguments.stream().map(Class::getSimpleName).toList()));
  }
}
