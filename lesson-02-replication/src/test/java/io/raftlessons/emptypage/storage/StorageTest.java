package io.raftlessons.emptypage.storage;

import static io.raftlessons.emptypage.RaftServer.NOBODY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlessons.course.lab.OwnClassTests;
import io.raftlessons.course.steps.InStep;
import io.raftlessons.course.testrun.Failure;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.storage.Storage.Stored;
import io.raftlessons.runtime.Disk;
import io.raftlessons.runtime.MapDbVolume;
import io.raftlessons.runtime.RealDisk;
import io.raftlessons.sim.SimDisk.CrashMode;
import io.raftlessons.sim.TestDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.mapdb.DB;
import org.mapdb.DataOutput2;
import org.mapdb.Serializer;
import org.mapdb.StoreTx;

/** The tests of chapter 7. {@code ./lab storage} runs them on your class. */
@Tag("slow")
@TestMethodOrder(OrderAnnotation.class)
class StorageTest {
  private static final String FILE = "raft.db";
  private static final int KILOBYTE = 1000;
  private static final Stored OLD = state(1, 0, "1:a", "1:b", "1:c");
  private static final Stored NEW = state(2, 1, "1:a", "2:x");

  private final TestDisk machine = new TestDisk(1);

  @Test
  @Order(1)
  @InStep(
      number = 1,
      check = "A server loads a new file, saves three entries, and restarts.",
      expected = "load returns nothing at first, and then the saved state.")
  void realFileKeepsTheStateAcrossARestart(@TempDir Path directory) throws IOException {
    Disk disk = new RealDisk(directory);
    assertThat(load(disk)).as("A lost file would pass for a saved state").isEmpty();
    save(disk, OLD);
    assertLoads(disk, OLD, "A restarted server has lost its term, its vote or a command");
  }

  @Test
  @Order(2)
  @InStep(
      number = 1,
      check = "A server saves commands with colons, line breaks and no text, and restarts.",
      expected = "load returns the same commands.")
  void commandMayBeAnyText() throws IOException {
    assertSurvives(
        "A restart changes a command. Storage.format and Storage.parse keep every entry",
        state(12, 2, "1:", "1:put a:b, c\nd", "12:雪", "12"));
  }

  @Test
  @Order(3)
  @InStep(
      number = 1,
      check = "A server saves a new term or a new vote. Then the power fails.",
      expected = "load returns the state of the last save (rule 1).")
  void savedTermAndVoteSurviveAPowerCut() throws IOException {
    assertSurvives("A new server cannot restart: its first save is lost", state(0, NOBODY));
    assertSurvives("The server would obey a deposed leader", state(1, NOBODY), state(2, NOBODY));
    assertSurvives("The server could vote twice in a term", state(1, NOBODY), state(1, 2));
    assertSurvives("An old vote blocks the next election", state(1, 2), state(2, NOBODY));
  }

  @Test
  @Order(4)
  @InStep(
      number = 1,
      check = "A server adds, deletes or replaces entries. Then the power fails.",
      expected = "load returns the log of the last save, in the order of its indexes.")
  void savedLogSurvivesAPowerCut() throws IOException {
    assertSurvives(
        "Confirmed entries are lost or out of order", entries(1, 2, 1), entries(1, 20, 1));
    assertSurvives("Deleted entries come back", OLD, state(1, 0, "1:a"));
    assertSurvives("A replaced entry comes back", OLD, state(2, 0, "1:a", "2:b", "2:c"));
    assertSurvives("An entry that was saved again is lost", OLD, state(1, 0, "1:a"), OLD);
  }

  @Test
  @Order(5)
  @InStep(
      number = 1,
      check = "A server saves a log with a higher snapshotIndex. Then the power fails.",
      expected = "load returns that snapshotIndex, and only the entries after it (rule 3).")
  void logMayBeginAfterASnapshot() throws IOException {
    String harm = "After a snapshot, entries are lost or have wrong indexes";
    assertSurvives(harm, OLD, new Stored(2, state(1, 0, "1:c", "1:d").saved()));
    assertSurvives(harm, OLD, new Stored(9, state(1, 0).saved()));
    assertSurvives(harm, entries(1, 3, 1), entries(10, 12, 1));
    // Only the snapshot's index tells these states apart.
    Saved equalEntries = state(1, 0, "1:a", "1:a").saved();
    assertSurvives(harm, new Stored(0, equalEntries), new Stored(1, equalEntries));
  }

  @Test
  @Order(6)
  @InStep(
      number = 1,
      check = "The power fails during a save that changes the term and replaces entries.",
      expected = "load returns the whole old state or the whole new one (rule 1).")
  void crashDuringASaveLeavesTheOldStateOrTheNewOne() throws IOException {
    new PowerCuts("A crash leaves half a save", 4)
        .afterEachOperation(
            disk -> save(disk, OLD),
            disk -> save(disk, NEW),
            disk -> assertThat(load(disk)).get().isIn(OLD, NEW));
  }

  @Test
  @Order(7)
  @InStep(
      number = 1,
      check = "The power fails during a save that raises snapshotIndex.",
      expected = "load returns the whole old state or the whole new one (rule 1).")
  void crashWhileTheLogIsShortenedLeavesTheOldStateOrTheNewOne() throws IOException {
    Stored shortened = new Stored(2, state(1, 0, "1:c").saved());
    new PowerCuts("A crash leaves half a save", 1)
        .afterEachOperation(
            disk -> save(disk, OLD),
            disk -> save(disk, shortened),
            disk -> assertThat(load(disk)).get().isIn(OLD, shortened));
  }

  @Test
  @Order(8)
  @InStep(
      number = 1,
      check = "The disk reports an error during a save.",
      expected = "save throws, unless the state is durable (rule 5).")
  void failedSaveIsReported() throws IOException {
    new DiskErrors("The server confirms entries that it has not saved. save() must throw")
        .inEachOperation(
            disk -> {
              Storage storage = start(MapDbVolume.open(disk, FILE));
              storage.save(OLD);
              return () -> storage.save(NEW);
            },
            (disk, hasThrown) -> {
              if (!hasThrown) {
                assertThat(load(disk)).as("save() has returned").contains(NEW);
              }
            });
  }

  @Test
  @Order(9)
  @InStep(
      number = 1,
      check = "The disk reports an error during a load.",
      expected = "load throws, or returns the saved state (rule 5).")
  void failedLoadIsReported() throws IOException {
    new DiskErrors("The server forgets its vote or its log. load() must throw")
        .inEachOperation(
            disk -> {
              save(disk, OLD);
              Storage storage = create(withoutCache(MapDbVolume.open(disk, FILE), disk.open(FILE)));
              return () -> assertThat(storage.load()).contains(OLD);
            });
  }

  @Test
  @Order(10)
  @InStep(
      number = 2,
      check = "A server saves 1,000 entries of 1,000 bytes, and then adds one entry.",
      expected = "The second save puts only the new entry (rule 2).")
  void saveWritesOnlyWhatHasChanged() throws IOException {
    int bytes = bytesWrittenFor(entries(1, 1001, KILOBYTE));
    assertThat(bytes)
        .withFailMessage(
            "The save writes %s bytes, so each command gets slower as the log grows.", bytes)
        .isLessThan(200 * KILOBYTE);
  }

  @Test
  @Order(11)
  @InStep(
      number = 2,
      check = "A server saves 1,000 entries, and then drops the first and the last one.",
      expected = "The other entries keep their keys, and are not put again (rules 2 and 3).")
  void shorterLogIsNotWrittenAgain() throws IOException {
    int bytes = bytesWrittenFor(entries(2, 999, KILOBYTE));
    assertThat(bytes)
        .withFailMessage(
            "The save writes %s bytes, so a snapshot or a conflict stalls the server.", bytes)
        .isLessThan(200 * KILOBYTE);
  }

  @Test
  @Order(12)
  @InStep(
      number = 2,
      check = "A server saves 6,000 entries, and snapshots replace all but 500 of them.",
      expected = "The replaced entries are removed from the file (rule 2).")
  void entriesBeforeTheSnapshotFreeTheirSpace() throws IOException {
    for (int first = 1; first < 6000; first += 500) {
      save(machine.disk, entries(first, first + 499, KILOBYTE));
    }
    assertThat(machine.content(FILE).length)
        .as("The disk fills up with entries that snapshots have replaced. Bytes in the file")
        .isLessThan(6_000_000);
  }

  @Test
  @Order(13)
  @InStep(
      number = 3,
      check = "The letters of a saved command change in the file.",
      expected = "load throws an IOException (rule 4).")
  void damagedCommandIsReported(@TempDir Path directory) throws IOException {
    Disk disk = new RealDisk(directory);
    save(disk, state(1, 0, "1:" + "q".repeat(100)));
    damageRepeated('q', directory.resolve(FILE));
    assertThatCode(() -> load(disk))
        .withFailMessage("The server would use a damaged log. load() must throw an IOException")
        .isInstanceOf(IOException.class);
  }

  @Test
  @Order(14)
  @InStep(
      number = 3,
      check = "The saved term or the saved vote changes in the file.",
      expected = "load throws, because the checksum covers the whole state (rule 4).")
  void damagedTermOrVoteIsReported() throws IOException {
    // The number is so large that no other bytes in the file equal it.
    int number = 1_234_567_891;
    int damaged = number ^ 0b11; // MapDB's parity bit would reveal a single changed bit.
    for (Stored state : List.of(state(number, 0), state(1, number))) {
      Disk disk = new TestDisk(1).disk;
      save(disk, state);
      replaceInFile(disk, number, damaged);
      // A class with another encoding loads an undamaged state.
      if (catchThrowable(() -> load(disk)) == null) {
        Saved loaded = load(disk).orElseThrow().saved();
        assertThat(List.of(loaded.currentTerm(), loaded.votedFor()))
            .withFailMessage(
                "A damaged term or vote is loaded, so the server could vote twice. The checksum must cover both")
            .doesNotContain(damaged);
      }
    }
  }

  @Test
  @Order(15)
  @InStep(
      number = 3,
      check = "The term of a saved entry changes in the file.",
      expected = "load throws, because the checksum covers the whole state (rule 4).")
  void damagedTermOfAnEntryIsReported(@TempDir Path directory) throws IOException {
    Disk disk = new RealDisk(directory);
    Stored state = state(777_777_777, 0, "777777777:a");
    save(disk, state);
    damageRepeated('7', directory.resolve(FILE));
    assertNoDamageIsLoaded(
        disk, state, "An entry is loaded with another term, which breaks Log Matching");
  }

  @Test
  @Order(16)
  @InStep(
      number = 3,
      check = "The saved snapshotIndex changes in the file.",
      expected = "load throws, because the checksum covers the whole state (rule 4).")
  void damagedSnapshotIndexIsReported() throws IOException {
    int index = 74_565;
    Stored state = new Stored(index, state(1, 0).saved());
    save(machine.disk, state);
    replaceInFile(machine.disk, index, index ^ 0b11);
    assertNoDamageIsLoaded(machine.disk, state, "The log is loaded with wrong indexes");
  }

  /** Saves the states in order and cuts the power, first without and then with restarts between. */
  private static void assertSurvives(String harm, Stored... states) throws IOException {
    TestDisk running = new TestDisk(1);
    Stream.of(states).forEach(start(MapDbVolume.open(running.disk, FILE))::save);
    running.crash(CrashMode.DROP_ALL);
    assertLoads(running.disk, states[states.length - 1], harm);

    Disk restarting = new TestDisk(1).disk;
    for (Stored state : states) {
      save(restarting, state);
      assertLoads(restarting, state, harm + " if the save follows a restart");
    }
  }

  private static void assertLoads(Disk disk, Stored expected, String harm) {
    try {
      assertThat(load(disk)).as(harm).contains(expected);
    } catch (IOException | RuntimeException e) {
      throw new AssertionError(harm + ". load() throws\n" + new Failure(e).text(Map.of()), e);
    }
  }

  /** Asserts that load throws, or that the damage has missed a class with another encoding. */
  private static void assertNoDamageIsLoaded(Disk disk, Stored saved, String harm)
      throws IOException {
    if (catchThrowable(() -> load(disk)) == null) {
      assertThat(load(disk)).withFailMessage(harm).contains(saved);
    }
  }

  /** Changes a character wherever the file has it several times in a row. */
  private static void damageRepeated(char character, Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    for (int i = 0; i < bytes.length - 4; i++) {
      // MapDB sets the highest bit of a character.
      if ((bytes[i] & 0x7f) == character && bytes[i + 2] == bytes[i] && bytes[i + 4] == bytes[i]) {
        bytes[i]++;
      }
    }
    Files.write(file, bytes);
  }

  /** Returns the bytes that a save writes when the file holds 1,000 entries of a kilobyte. */
  private int bytesWrittenFor(Stored next) throws IOException {
    try (DB db = MapDbVolume.open(machine.disk, FILE)) {
      DataOutput2 written = new DataOutput2();
      Storage storage = start(copyingWrites(db, written));
      storage.save(entries(1, 1000, KILOBYTE));
      int before = written.pos;
      storage.save(next);
      return written.pos - before;
    }
  }

  /** Replaces a number wherever the file has it as four bytes. */
  private static void replaceInFile(Disk disk, int number, int damaged) throws IOException {
    try (Disk.File file = disk.open(FILE)) {
      ByteBuffer content = ByteBuffer.allocate((int) file.size());
      file.read(0, content);
      for (int i = 0; i <= content.limit() - Integer.BYTES; i++) {
        if (content.getInt(i) == number) {
          content.putInt(i, damaged);
        }
      }
      file.writeAt(0, content.flip());
    }
  }

  /** Returns a view of a database that copies each record which a map writes. */
  @SuppressWarnings("unchecked")
  private static DB copyingWrites(DB db, DataOutput2 copy) {
    return viewOf(
        db,
        (method, arguments) -> {
          if (method.matches("put|update|compareAndSwap")) {
            Object value = arguments[arguments.length - 2];
            if (value != null) {
              ((Serializer<Object>) arguments[arguments.length - 1]).serialize(copy, value);
            }
          }
        });
  }

  /**
   * Returns a view of a database that reads from its file for each record, as a large database
   * does. A small one is in the cache after it has been opened, so it would meet no disk error.
   */
  private static DB withoutCache(DB db, Disk.File file) {
    return viewOf(
        db,
        (method, arguments) -> {
          if (method.equals("get")) {
            file.read(0, ByteBuffer.allocate(1));
          }
        });
  }

  private interface StoreListener {
    void beforeCall(String method, Object[] arguments) throws IOException;
  }

  /** Returns a view of a database that reports each call of its store of records. */
  private static DB viewOf(DB db, StoreListener listener) {
    InvocationHandler spy =
        (proxy, method, arguments) -> {
          try {
            listener.beforeCall(method.getName(), arguments);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          return method.invoke(db.getStore(), arguments);
        };
    ClassLoader loader = DB.class.getClassLoader();
    Object store = Proxy.newProxyInstance(loader, new Class<?>[] {StoreTx.class}, spy);
    return new DB((StoreTx) store, true, false, loader, 0);
  }

  private static Storage create(DB db) throws IOException {
    return OwnClassTests.create(Storage.class, PlainStorage.class, db);
  }

  private static Storage start(DB db) throws IOException {
    Storage storage = create(db);
    storage.load();
    return storage;
  }

  private static void save(Disk disk, Stored state) throws IOException {
    try (DB db = MapDbVolume.open(disk, FILE)) {
      start(db).save(state);
    }
  }

  private static Optional<Stored> load(Disk disk) throws IOException {
    try (DB db = MapDbVolume.open(disk, FILE)) {
      return create(db).load();
    }
  }

  static Stored state(int term, int vote, String... log) {
    return new Stored(0, new Saved(term, vote, Stream.of(log).map(Storage::parse).toList()));
  }

  /** Returns a log with a range of indexes. Each command is its index, padded to a length. */
  private static Stored entries(int first, int last, int length) {
    Stream<Entry> log =
        IntStream.rangeClosed(first, last)
            .mapToObj(i -> new Entry(1, String.format(Locale.ROOT, "%" + length + "s", i)));
    return new Stored(first - 1, new Saved(1, 0, log.toList()));
  }
}
