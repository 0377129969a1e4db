package io.raftlessons.emptypage.run;

import io.raftlessons.course.UsageException;
import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Outside;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.archive.Archive;
import io.raftlessons.emptypage.archive.Bucket;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.ingress.Ingress.IngressOutside;
import io.raftlessons.emptypage.members.MemberServer;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.store.ReadServer.ReadOutside;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The classes that the servers run, and the features of their lesson.
 *
 * @param mine the kinds of classes, such as "Raft", for which the student's class runs. Our
 *     solution runs for the other kinds
 */
public record Program(int lesson, List<String> mine) {
  private static final List<String> KINDS = List.of("Raft", "Store", "Ingress", "Archive");

  /** The kinds that serve all lessons. Each has a package of its own. */
  private static final List<String> WIRE_AND_DISK = List.of("Network", "Storage", "SnapshotFile");

  /** Creates a program with only our classes, or with only the student's. */
  public Program(int lesson, boolean reference) {
    this(
        lesson,
        reference ? List.of() : Stream.concat(KINDS.stream(), WIRE_AND_DISK.stream()).toList());
  }

  /** Returns this program with our solution for each optional class that is not among these. */
  Program withOnly(Set<String> classNames) {
    List<String> written =
        mine.stream()
            .filter(
                kind -> classNames.contains(fullName(kind)) || (kind.equals("Raft") && !hasStore()))
            .toList();
    return new Program(lesson, written);
  }

  boolean isMine(String kind) {
    return mine.contains(kind);
  }

  /** Returns whether the class may be that of chapter 2, which has no log. */
  boolean mayOnlyElect() {
    return lesson == 2 && isMine("Raft");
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
    return listed(hasStore() ? KINDS : List.of("Raft"));
  }

  /** Returns a line that says which classes are the student's, and which are ours. */
  String owners() {
    List<String> ours = new ArrayList<>(hasStore() ? KINDS : List.of());
    ours.addAll(hasSnapshots() ? WIRE_AND_DISK : List.of("Network", "Storage"));
    ours.removeAll(mine);
    return ours.isEmpty()
        ? "All classes are yours: " + listed(mine) + "."
        : "Yours: %s. Ours, in place of classes that you have not written: %s."
            .formatted(mine.isEmpty() ? "none" : listed(mine), listed(ours));
  }

  private String listed(List<String> kinds) {
    String names = String.join(", ", kinds.stream().map(this::simpleName).toList());
    return names.replaceFirst(", (\\w+)$", " and $1");
  }

  Class<?> raftClass() throws ClassNotFoundException {
    return load("Raft");
  }

  /**
   * Loads the classes.
   *
   * @throws UsageException if a class lacks its constructor
   */
  public Implementation implementation() throws ReflectiveOperationException {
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
    return new Implementation(
        raft.raft(), Optional.of(store), Optional.of(ingress()), Optional.empty(), raft.guard());
  }

  public Ingress.Factory ingress() {
    List<Class<?>> arguments = List.of(int.class, int.class, IngressOutside.class);
    try {
      return constructor(load("Ingress"), Ingress.Factory.class, arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Loads the archive into this process. Prefers the given class files to the class path. */
  @SuppressWarnings("unchecked") // a class literal has no type arguments
  public Function<Bucket, Archive> archive(Map<String, byte[]> classes) {
    try {
      Class<?> type = OwnClass.load(classes, fullName("Archive"));
      return constructor(type, Function.class, List.of(Bucket.class));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  public String simpleName(String kind) {
    return (isMine(kind) ? "My" : "Plain") + kind;
  }

  private String fullName(String kind) {
    if (WIRE_AND_DISK.contains(kind)) {
      return String.join(
          ".", RaftServer.class.getPackageName(), kind.toLowerCase(Locale.ROOT), simpleName(kind));
    }
    boolean isBesideInterface = lesson == 2 && isMine(kind);
    String prefix =
        RaftServer.class.getPackageName() + (isBesideInterface ? "" : ".lesson" + lesson);
    return prefix + "." + simpleName(kind);
  }

  Class<?> load(String kind) throws ClassNotFoundException {
    return Class.forName(fullName(kind), false, Program.class.getClassLoader());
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
