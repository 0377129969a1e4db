package io.raftlessons.cluster.s3;

import io.raftlessons.runtime.Reasons;
import io.raftlessons.runtime.UnknownFormatException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.sync.RequestBody;

/**
 * Stores the list of a group's retained snapshots in objects that several writers may change at the
 * same time.
 *
 * <p>Each change creates a new object, {@code retained_{20 digits}.json}. These objects are
 * numbered without gaps and never changed. Writers use "put if absent", so if several writers
 * create the same version, only one of them succeeds, in every store. The object with the highest
 * number is valid.
 *
 * <p>{@code latest.json} is a mirror of it, for people and for other programs. Writers replace
 * {@code latest.json} with conditional writes, and only by a higher version. This mirror cannot
 * replace the numbered objects: some stores, for example s3proxy with files, first compare and then
 * write. In such a store, a late writer could restore an old list that names deleted snapshots.
 *
 * <p>A write counts only after it was read back, whatever the store answered: a failed request may
 * have been executed, and a request may have been sent twice.
 */
final class RetainedObjects {
  static final String LATEST = "latest.json";
  private static final String RETAINED = "retained_";
  private static final Pattern VERSION = Pattern.compile(RETAINED + "[0-9]{20}\\.json");
  private static final Logger LOG = LoggerFactory.getLogger(RetainedObjects.class);

  interface Change {
    /**
     * @param current the valid list; empty if there never was one
     * @return the next list; empty if nothing has to change
     */
    Optional<Retained> after(Optional<Retained> current) throws IOException;
  }

  private final ObjectStore objects;
  private final String group;
  private final Duration pause;

  /** Replaces a damaged or missing list; null if only the stored list counts. */
  private final @Nullable ListRecovery recovery;

  /**
   * @param group prefix of all keys, with a slash at the end
   * @param pause wait after the first failed attempt; doubles after each further one
   */
  RetainedObjects(ObjectStore objects, String group, Duration pause) {
    this(objects, group, pause, null);
  }

  /** Returns an instance that recovers a damaged or missing list. */
  static RetainedObjects forRestore(ObjectStore objects, S3SnapshotOptions options) {
    return new RetainedObjects(
        objects, options.prefix(), options.pause(), new ListRecovery(objects, options.prefix()));
  }

  private RetainedObjects(
      ObjectStore objects, String group, Duration pause, @Nullable ListRecovery recovery) {
    this.recovery = recovery;
    this.objects = objects;
    this.group = group;
    this.pause = pause;
  }

  /** Returns the valid list; empty if there never was one. */
  Optional<Retained> read() throws IOException {
    Retry retry = new Retry("reading which snapshots are retained");
    while (retry.again()) {
      TreeSet<String> versions = new TreeSet<>(versions());
      if (recovery != null) {
        versions.addAll(versions()); // One incomplete answer must not make a restore go back.
      }
      String name = versions.isEmpty() ? group + LATEST : versions.last();
      try {
        return Optional.of(Retained.decode(name, objects.get(name, Retained.MAX_BYTES).bytes()));
      } catch (ObjectStoreException.NotFound e) {
        if (versions.isEmpty()) {
          return recovery == null ? Optional.empty() : recovery.recover(0);
        }
        // The version was deleted after it was listed, so there must be a higher version.
        retry.failed(e);
      } catch (Retained.BrokenException e) {
        if (recovery != null && retry.hasFailed()) {
          return recovery.recover(versions.isEmpty() ? 0 : numberOf(name));
        }
        retry.failed(
            new IOException(
                "%s in %s is damaged: %s. Move that object out of the prefix, unless a restore has taken the prefix over. Or set another destination"
                    .formatted(name, objects, Reasons.of(e))));
      }
    }
    throw retry.given();
  }

  private String keyOf(Retained list) {
    return group + RETAINED + String.format(Locale.ROOT, "%020d.json", list.version());
  }

  private long numberOf(String key) {
    return Long.parseLong(key.substring((group + RETAINED).length(), key.lastIndexOf('.')));
  }

  private List<String> versions() throws ObjectStoreException {
    return objects.list(group + RETAINED).stream().filter(this::isVersion).toList();
  }

  /**
   * Returns whether the key is that of a version. Compares the whole name, because s3proxy lists an
   * object that is being uploaded under a longer name.
   */
  private boolean isVersion(String key) {
    return VERSION.matcher(key.substring(group.length())).matches();
  }

  /**
   * Changes the list. Does nothing if the change has already been made.
   *
   * @return the valid list, as read from the store after the change
   * @throws IOException if the change is refused, other writers were always faster, or the store is
   *     unavailable. In the last case the change may have been made
   */
  Retained change(Change change) throws IOException {
    Retry retry = new Retry("changing which snapshots are retained");
    while (retry.again()) {
      Optional<Retained> current = read();
      Optional<Retained> next = change.after(current);
      if (next.isEmpty()) {
        return current.orElseThrow();
      }
      try {
        write(next.get());
      } catch (ObjectStoreException.PreconditionFailed | ObjectStoreException.Unavailable e) {
        retry.failed(e);
      }
    }
    // The last write was not read back, so its outcome is unknown.
    IOException failure = retry.given();
    throw new ObjectStoreException.Unavailable(Reasons.of(failure), failure.getCause());
  }

  /**
   * Creates a version. If the store keeps only a part of it, creates the next one with the same
   * content. No other node could repair the list, because it cannot know the owner in the torn one.
   */
  private void write(Retained next) throws IOException {
    try {
      objects.putIfAbsent(keyOf(next), RequestBody.fromBytes(next.encode()));
    } catch (ObjectStoreException.PreconditionFailed | ObjectStoreException.Unavailable e) {
      if (!isTorn(next)) {
        throw e;
      }
      Retained again = next.renumbered();
      objects.putIfAbsent(keyOf(again), RequestBody.fromBytes(again.encode()));
    }
  }

  /**
   * Returns whether the store has only the beginning of a list that this writer has sent. Asks many
   * times, because a truncated answer could hide the whole list of another writer.
   */
  private boolean isTorn(Retained sent) throws IOException {
    byte[] whole = sent.encode();
    for (int attempt = 0; attempt < S3SnapshotOptions.ATTEMPTS; attempt++) {
      try {
        byte[] stored = objects.get(keyOf(sent), Retained.MAX_BYTES).bytes();
        if (stored.length >= whole.length || Arrays.mismatch(stored, whole) < stored.length) {
          return false;
        }
      } catch (ObjectStoreException.NotFound e) {
        return false;
      }
    }
    return true;
  }

  /**
   * Updates {@code latest.json} to the valid list. Reads the mirror first and the valid list
   * second, so that it never replaces the mirror by an older list, even if the mirror could not be
   * decoded. Afterwards it checks the mirror again, and so repairs it if a late writer has restored
   * an old one.
   */
  void copyToLatest() throws IOException {
    Retry retry = new Retry("replacing " + LATEST);
    Optional<String> refusedTag = Optional.empty();
    while (retry.again()) {
      Optional<ObjectStore.Found> found = latest();
      Retained current = read().orElseThrow();
      if (found.isPresent() && versionOf(found.get()) >= current.version()) {
        return;
      }
      RequestBody content = RequestBody.fromBytes(current.encode());
      try {
        if (found.isPresent()) {
          objects.putIfMatch(group + LATEST, found.get().etag(), content);
        } else {
          objects.putIfAbsent(group + LATEST, content);
        }
      } catch (ObjectStoreException.PreconditionFailed e) {
        Optional<String> tag = found.map(ObjectStore.Found::etag);
        if (tag.isPresent() && tag.equals(refusedTag)) {
          throw e; // No other writer has changed the mirror, so the store has locked it.
        }
        refusedTag = tag;
        retry.failed(e);
      } catch (ObjectStoreException.Unavailable e) {
        retry.failed(e);
      }
    }
    throw retry.given();
  }

  private Optional<ObjectStore.Found> latest() throws IOException {
    try {
      return Optional.of(objects.get(group + LATEST, Retained.MAX_BYTES));
    } catch (ObjectStoreException.NotFound e) {
      return Optional.empty();
    }
  }

  /** Returns the version of the mirror. A damaged mirror has version 0, so it is replaced. */
  private long versionOf(ObjectStore.Found latest) throws UnknownFormatException {
    try {
      return Retained.decode(group + LATEST, latest.bytes()).version();
    } catch (Retained.BrokenException e) {
      LOG.warn("replacing the damaged {}{} in {}: {}", group, LATEST, objects, Reasons.of(e));
      return 0;
    }
  }

  /**
   * Returns the keys of all versions before the given one, which must have been read from the
   * store.
   *
   * @param keys all keys of the group
   */
  List<String> keysBefore(Retained retained, List<String> keys) {
    String own = keyOf(retained);
    return keys.stream().filter(key -> isVersion(key) && key.compareTo(own) < 0).toList();
  }

  /** Limits the attempts of a loop, with a pause between them. */
  private final class Retry {
    private final String what;
    private int begun;
    private @Nullable IOException last;

    Retry(String what) {
      this.what = what;
    }

    boolean again() throws IOException {
      if (begun > 0 && last != null) {
        sleep(pause.toMillis() << Math.min(begun - 1, 10));
      }
      return begun++ < S3SnapshotOptions.ATTEMPTS;
    }

    void failed(IOException why) {
      last = why;
    }

    boolean hasFailed() {
      return last != null;
    }

    IOException given() {
      return new IOException(
          String.format(
              Locale.ROOT,
              "%s in %s failed %d times. Last reason: %s",
              what,
              objects,
              S3SnapshotOptions.ATTEMPTS,
              last == null ? "others were faster" : Reasons.of(last)),
          last);
    }
  }

  private static void sleep(long millis) throws IOException {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }
}
