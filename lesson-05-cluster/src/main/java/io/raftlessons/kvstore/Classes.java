package io.raftlessons.kvstore;

import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.archive.Archive;
import io.raftlessons.emptypage.archive.Bucket;
import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.ingress.Ingress.IngressOutside;
import io.raftlessons.emptypage.network.Network;
import io.raftlessons.emptypage.snapshotfile.SnapshotFile;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.storage.Storage;
import io.raftlessons.emptypage.store.ReadServer.ReadOutside;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.StoreOutside;
import io.raftlessons.runtime.Disk;
import io.raftlessons.wire.plain.Wire.Packet;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.mapdb.DB;

/** Creates the seven classes of the course: the student's, such as MyRaft, or ours, PlainRaft. */
final class Classes {
  private static final List<String> KINDS =
      List.of("Raft", "Network", "Storage", "SnapshotFile", "Store", "Ingress", "Archive");

  /** The kinds of the optional chapters. Each has a package of its own, with a starter in it. */
  private static final List<String> OPTIONAL = List.of("Network", "Storage", "SnapshotFile");

  /**
   * The message that the constructor of a starter throws. A class file stores a string behind two
   * bytes with its length, here 15 (octal 17). These bytes keep a longer string from matching.
   */
  private static final String UNWRITTEN = "\0\17not written yet";

  private final Map<String, Class<?>> byKind = new LinkedHashMap<>();

  /**
   * @param option the kinds for which the student's class runs, such as "Raft,Store", or "all" for
   *     each class that the student has written
   */
  Classes(String option) throws IOException {
    List<String> mine =
        switch (option) {
          case "" -> List.of();
          case "all" -> writtenKinds();
          default -> List.of(option.split(",", -1));
        };
    if (!KINDS.containsAll(mine)) {
      throw new IOException(
          "-Dmine=" + option + " must be all, or some of " + String.join(",", KINDS));
    }
    for (String kind : KINDS) {
      byKind.put(kind, load(mine.contains(kind) ? "My" : "Plain", kind));
    }
  }

  RaftServer raft(int me, int servers, Saved saved, Snapshot snapshot, ReadOutside outside) {
    return (RaftServer) create("Raft", me, servers, saved, snapshot, outside);
  }

  Network network(int me, List<InetSocketAddress> servers, Consumer<Packet> inbox) {
    return (Network) create("Network", me, servers, inbox);
  }

  Storage storage(DB db) {
    return (Storage) create("Storage", db);
  }

  SnapshotFile snapshotFile(Disk disk) {
    return (SnapshotFile) create("SnapshotFile", disk);
  }

  Store store(StoreOutside outside) {
    return (Store) create("Store", outside);
  }

  Ingress ingress(int me, int servers, IngressOutside outside) {
    return (Ingress) create("Ingress", me, servers, outside);
  }

  Archive archive(Bucket bucket) {
    return (Archive) create("Archive", bucket);
  }

  /** Names the classes that write a server's files. Other classes cannot read those files. */
  String fileFormat() {
    return String.join("-", name("Storage"), name("SnapshotFile"), name("Store"));
  }

  String names() {
    return String.join(", ", KINDS.stream().map(this::name).toList());
  }

  private String name(String kind) {
    return type(kind).getSimpleName();
  }

  private Class<?> type(String kind) {
    return Objects.requireNonNull(byKind.get(kind));
  }

  private static List<String> writtenKinds() throws IOException {
    List<String> written = new ArrayList<>();
    for (String kind : KINDS) {
      if (isWritten(kind)) {
        written.add(kind);
      }
    }
    if (written.isEmpty()) {
      throw new IOException(
          "-Dmine=all finds none of your classes on the class path. Compile them as docs/learn/by-hand.md says");
    }
    return written;
  }

  /** Returns whether the student's class is on the class path, and is more than a starter. */
  private static boolean isWritten(String kind) throws IOException {
    String file = "/" + fullName("My", kind).replace('.', '/') + ".class";
    try (InputStream in = Classes.class.getResourceAsStream(file)) {
      if (in == null) {
        return false;
      }
      String classFile = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
      boolean isStarter = OPTIONAL.contains(kind) && classFile.contains(UNWRITTEN);
      return !isStarter;
    }
  }

  private static String fullName(String prefix, String kind) {
    String folder = OPTIONAL.contains(kind) ? kind.toLowerCase(Locale.ROOT) : "lesson5";
    return "io.raftlessons.emptypage." + folder + "." + prefix + kind;
  }

  private static Class<?> load(String prefix, String kind) throws IOException {
    try {
      return Class.forName(fullName(prefix, kind));
    } catch (ClassNotFoundException e) {
      throw new IOException(
          prefix
              + kind
              + " is not on the class path. Compile it as docs/learn/by-hand.md says, or change -Dmine",
          e);
    }
  }

  /**
   * Calls the constructor that has one parameter for each argument. A search by exact types would
   * miss a student's constructor that declares a supertype, such as an earlier lesson's outside.
   */
  private Object create(String kind, Object... arguments) {
    try {
      for (Constructor<?> constructor : type(kind).getDeclaredConstructors()) {
        if (constructor.getParameterCount() == arguments.length) {
          constructor.setAccessible(true); // the student's class need not be public
          return constructor.newInstance(arguments);
        }
      }
      throw new NoSuchMethodException("it needs the constructor of Plain" + kind);
    } catch (ReflectiveOperationException e) {
      if (e.getCause() instanceof IOException cause) {
        throw new UncheckedIOException(cause);
      }
      throw new IllegalStateException("cannot create " + name(kind), e);
    }
  }
}
