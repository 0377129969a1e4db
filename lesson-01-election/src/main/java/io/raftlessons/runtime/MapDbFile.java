package io.raftlessons.runtime;

import static java.util.Objects.requireNonNull;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.mapdb.DB;

/**
 * A MapDB file that records which kind of content it has. Its commits survive a crash, because the
 * database is on a {@link MapDbVolume}. While the file is open, no other process and no other store
 * can open it.
 *
 * <p>A damaged file can make MapDB fail with any exception or error. This class turns all of them
 * into an IOException. Any thread may close the file at any time.
 *
 * @hidden
 */
@Internal
public final class MapDbFile implements Closeable {
  private static final String CONTENT = "content";
  private static final String FORMAT = "format";

  private final String name;
  private final StoreLock lock;
  private final DB db;

  /**
   * Opens the file. Creates it if it is missing.
   *
   * @param path the file; its directory must exist, and {@code <path>.redo} and {@code <path>.lock}
   *     are created beside it
   * @param content the kind of content; a file with another kind is refused
   * @param format the version of that content; another version is refused
   * @throws IOException if the file cannot be opened, is damaged, has other content, or is in use
   */
  public MapDbFile(Path path, String content, int format) throws IOException {
    this(path.toString(), StoreLock.take(path), () -> open(path), content, format);
  }

  /** Opens a file on a disk, like {@link #MapDbFile(Path, String, int)}. */
  public MapDbFile(Disk disk, String name, String content, int format) throws IOException {
    this(
        name,
        StoreLock.take(disk, name),
        () -> MapDbVolume.open(disk, name, StoreLock.withoutFile(name)),
        content,
        format);
  }

  private MapDbFile(
      String name, StoreLock lock, StoreLock.Query<DB> open, String content, int format)
      throws IOException {
    this.name = name;
    this.lock = lock;
    try {
      this.db = open.run();
    } catch (IOException e) {
      lock.closeAfter(e);
      throw e;
    }
    try {
      identify(content, format);
    } catch (IOException e) {
      closeAfter(e);
      throw e;
    }
  }

  /** Opens the database at a path that the caller has locked. */
  private static DB open(Path path) throws IOException {
    // All symbolic links to a file must share its lock and its redo file.
    boolean isLink = Files.isSymbolicLink(path) && FileLookup.exists(path);
    Path file = isLink ? path.toRealPath() : path.toAbsolutePath();
    Disk disk = RealDisk.withAnyFileNames(requireNonNull(file.getParent()).toRealPath());
    StoreLock lock = isLink ? StoreLock.take(file) : StoreLock.withoutFile(path.toString());
    try {
      return MapDbVolume.open(disk, file.getFileName().toString(), lock);
    } catch (IOException e) {
      throw new IOException(path + ": " + Reasons.of(e), e);
    }
  }

  /** Writes the kind of content into a new file, and refuses a file that has another kind. */
  private void identify(String content, int format) throws IOException {
    List<String> names = read(this::names);
    if (names.isEmpty()) {
      write(
          () -> {
            db.atomicString(CONTENT, content).create();
            db.atomicInteger(FORMAT, format).create();
          });
      commit();
      return;
    }
    if (!names.contains(CONTENT) || !names.contains(FORMAT)) {
      throw new IOException(name + " is a MapDB file of another program: it holds " + names);
    }
    String found = read(() -> db.atomicString(CONTENT).open().get());
    if (!content.equals(found)) {
      throw new IOException(name + " holds a " + found + " and not a " + content);
    }
    int foundFormat = read(() -> db.atomicInteger(FORMAT).open().get());
    if (foundFormat != format) {
      throw new UnknownFormatException(name, foundFormat, format);
    }
  }

  private List<String> names() {
    List<String> names = new ArrayList<>();
    db.getAllNames().forEach(names::add);
    return names;
  }

  /** Closes the file after a failure. Adds an error while closing to the failure as suppressed. */
  public void closeAfter(IOException cause) {
    try {
      close();
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }

  /** Opens a record or a map of the database. */
  public <T> T part(Function<DB, T> open) throws IOException {
    T part = use("open", () -> open.apply(db));
    commit();
    return part;
  }

  /**
   * Reads from the database.
   *
   * @throws IOException if MapDB fails, the file is closed, or an earlier write failed
   */
  public <T> T read(Supplier<T> read) throws IOException {
    return use("read", read);
  }

  private <T> T use(String what, Supplier<T> work) throws IOException {
    return lock.run(() -> attempt(what, work));
  }

  /**
   * Changes the database. The change stays in memory until {@link #commit} makes it durable.
   *
   * @throws IOException if MapDB fails; after that every call fails
   */
  public void write(Runnable change) throws IOException {
    lock.write(() -> attempt("write", change));
  }

  /** Makes all changes durable together. Fails like {@link #write}. */
  public void commit() throws IOException {
    write(db::commit);
  }

  /**
   * Checks that the file can be used.
   *
   * @throws IOException if the file is closed, or if a write has failed
   */
  public void demandUsable() throws IOException {
    lock.run(() -> {});
  }

  private <T> T attempt(String what, Supplier<T> work) throws IOException {
    try {
      return work.get();
    } catch (RuntimeException | AssertionError | IllegalAccessError e) {
      throw MapDbVolume.failure(what, name, e);
    }
  }

  private void attempt(String what, Runnable work) throws IOException {
    attempt(
        what,
        () -> {
          work.run();
          return name;
        });
  }

  /** Makes all changes durable, unless a write has failed, and closes the file. Idempotent. */
  public void commitAndClose() throws IOException {
    Closeable database = this::closeDb;
    lock.close(
        () -> {
          try (database) {
            if (!lock.hasFailed()) {
              attempt("write", db::commit);
            }
          }
        });
  }

  /** Closes the file. Uncommitted changes are lost. Idempotent. */
  @Override
  public void close() throws IOException {
    lock.close(this::closeDb);
  }

  private void closeDb() throws IOException {
    attempt("close", db::close);
  }

  /** Returns the file's path, for messages. */
  @Override
  public String toString() {
    return name;
  }
}
