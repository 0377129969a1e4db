package io.raftlessons.cluster.s3;

import com.google.common.primitives.Longs;
import io.raftlessons.runtime.Reasons;
import io.raftlessons.runtime.UnknownFormatException;
import io.raftlessons.snapshots.SnapshotChecksum;
import io.raftlessons.snapshots.SnapshotMetas;
import io.raftlessons.wire.SnapshotMeta;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The list of a group's retained snapshots, which is the content of {@code latest.json}. Immutable.
 *
 * @param version number of this list; starts at 1 and increases with each change
 * @param snapshots newest first; the indexes are strictly decreasing
 * @param notes by the id of the snapshot. A list of version 0.10 or earlier has none
 * @param abandonedIndex the index up to which failed uploads may be deleted, so that no snapshot up
 *     to this index may be added; 0 or higher than {@link #newestIndex}. A list of version 0.19 or
 *     earlier has 0
 */
record Retained(
    long version,
    SnapshotOwner owner,
    List<Entry> snapshots,
    Map<String, Note> notes,
    long abandonedIndex) {
  static final int FORMAT = 1;

  /** Maximum size of the encoded list in bytes. */
  static final int MAX_BYTES = 1 << 20;

  private static final String CHECKSUM = "checksum";
  private static final String NOTES = "notes";
  private static final String ABANDONED_INDEX = "abandonedIndex";

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .build();

  static final class BrokenException extends Exception {
    private static final long serialVersionUID = 1L;

    BrokenException(String reason) {
      super(reason);
    }
  }

  /**
   * A retained snapshot. Before a snapshot is added to the list, its content is read back and
   * compared with this size and checksum.
   *
   * @param checksum 16 hexadecimal digits
   * @param key prefix of its objects' keys, relative to the group and without a slash
   */
  record Entry(String id, long index, long term, long size, String checksum, String key) {
    Entry {
      if (!SnapshotMetas.isId(id) || !SnapshotMetas.isId(key)) {
        throw new IllegalArgumentException("invalid name: " + id + ", " + key);
      }
    }

    static Entry of(SnapshotMeta meta) {
      return new Entry(
          meta.getId(),
          meta.getIndex(),
          meta.getTerm(),
          meta.getSize(),
          hex(meta.getChecksum()),
          key(meta));
    }

    /** Returns the wall-clock time in milliseconds with which the id ends; 0 if it has none. */
    long takenMillis() {
      return Objects.requireNonNullElse(Longs.tryParse(id.substring(id.lastIndexOf('-') + 1)), 0L);
    }

    /** Returns the index in a {@link #key}; 0 if the name is no such key. */
    static long indexOf(String name) {
      return Objects.requireNonNullElse(
          Longs.tryParse(name.replaceFirst("^lsn_(\\d+)-.*", "$1")), 0L);
    }

    /** Returns the key. Because of its fixed width, keys are sorted by log index. */
    static String key(SnapshotMeta meta) {
      return String.format(Locale.ROOT, "lsn_%020d-snap_%s", meta.getIndex(), meta.getId());
    }
  }

  /**
   * The facts about a snapshot that {@link Retention} needs. They are in the list, so that an
   * upload reads no old snapshot.
   *
   * @param time the log time of the snapshot in milliseconds
   * @param reason why the snapshot stays
   */
  record Note(long time, String reason) {}

  Retained {
    snapshots = List.copyOf(snapshots);
    notes = Collections.unmodifiableMap(new TreeMap<>(notes));
  }

  Retained(long version, SnapshotOwner owner, List<Entry> snapshots, Map<String, Note> notes) {
    this(version, owner, snapshots, notes, 0);
  }

  Retained(long version, SnapshotOwner owner, List<Entry> snapshots) {
    this(version, owner, snapshots, Map.of());
  }

  /** Returns the note of a listed snapshot, or an estimate if it has none. */
  Note note(Entry entry) {
    return notes.getOrDefault(entry.id(), new Note(entry.takenMillis(), Retention.NEWEST));
  }

  Optional<Entry> find(String id) {
    return snapshots.stream().filter(entry -> entry.id().equals(id)).findFirst();
  }

  /** Returns the highest index; 0 if there are no snapshots. */
  long newestIndex() {
    return snapshots.isEmpty() ? 0 : snapshots.get(0).index();
  }

  /** Returns the index that the next snapshot must exceed. */
  long highestIndex() {
    return Math.max(newestIndex(), abandonedIndex);
  }

  /**
   * Returns whether a manual recovery lies between the newest listed snapshot and another one. A
   * recovery adds billions to the term, which elections never do.
   */
  boolean isSeparatedByRecoveryFrom(SnapshotMeta other) {
    return !snapshots.isEmpty() && Math.abs(other.getTerm() - snapshots.get(0).term()) >= 1L << 31;
  }

  /** Returns the next list, to which no snapshot up to this index may be added. */
  Retained abandoning(long index) {
    return new Retained(version + 1, owner, snapshots, notes, index);
  }

  /** Returns whether this {@link Entry#key} names a snapshot that can never be added. */
  boolean hasAbandoned(String key) {
    return Entry.indexOf(key) > newestIndex() && Entry.indexOf(key) <= abandonedIndex;
  }

  /** Returns this list with the next version. */
  Retained renumbered() {
    return abandoning(abandonedIndex);
  }

  /** Returns the lowest index of the {@code count} newest snapshots; 0 if there are none. */
  long oldestIndex(int count) {
    return snapshots.stream().limit(count).mapToLong(Entry::index).min().orElse(0);
  }

  /** Returns the next list, which has a new snapshot with this log time. */
  Retained with(Entry newest, long millis, Retention retention) {
    List<Entry> all = new ArrayList<>(snapshots);
    all.add(0, newest);
    Map<String, Note> known = new TreeMap<>(notes);
    known.put(newest.id(), new Note(millis, Retention.NEWEST));
    return new Retained(version + 1, owner, all, known).thinned(retention);
  }

  /** Returns the next list, in which a listed snapshot counts as taken by hand. */
  Retained withManual(Entry entry, Retention retention) {
    Map<String, Note> known = new TreeMap<>(notes);
    known.put(entry.id(), new Note(note(entry).time(), Retention.MANUAL));
    return new Retained(version + 1, owner, snapshots, known, abandonedIndex).thinned(retention);
  }

  List<String> manualIds() {
    return snapshots.stream().filter(this::isManual).map(Entry::id).toList();
  }

  /** Returns why a listed snapshot stays, as a word for operators. Only one is called newest. */
  String reasonFor(Entry entry) {
    String reason = note(entry).reason();
    return reason.equals(Retention.NEWEST) && entry.index() < newestIndex() ? "spare" : reason;
  }

  boolean isManual(Entry entry) {
    return note(entry).reason().equals(Retention.MANUAL);
  }

  private Retained thinned(Retention retention) {
    Map<String, String> reasons =
        retention.select(
            snapshots.stream()
                .map(one -> new Retention.Candidate(one.id(), note(one).time(), isManual(one)))
                .toList());
    List<Entry> kept = new ArrayList<>();
    Map<String, Note> keptNotes = new TreeMap<>();
    for (Entry entry : snapshots) {
      String reason = reasons.get(entry.id());
      if (reason != null) {
        kept.add(entry);
        keptNotes.put(entry.id(), new Note(note(entry).time(), reason));
      }
    }
    return new Retained(version, owner, kept, keptNotes, abandonedIndex);
  }

  /**
   * Returns the part of this list that a takeover keeps forever: all snapshots back to the restored
   * one, and at least {@code count}. The older ones become the new owner's history.
   */
  Retained backTo(Entry restored, int count) {
    int needed = snapshots.contains(restored) ? snapshots.indexOf(restored) + 1 : snapshots.size();
    return new Retained(version, owner, snapshots.stream().limit(Math.max(needed, count)).toList());
  }

  /**
   * Returns the next list, with a new owner that was restored from {@code last}. Later snapshots
   * are removed, because they are not part of the new owner's history. If {@code last} is not in
   * this list, none of the listed snapshots is known to be part of that history.
   */
  Retained claimed(SnapshotOwner by, Entry last) {
    return new Retained(
        version + 1,
        by,
        snapshots.contains(last)
            ? snapshots.subList(snapshots.indexOf(last), snapshots.size())
            : List.of(last),
        notes);
  }

  /** The content of the file, without its optional fields and its checksum. */
  private record Content(
      int format,
      long version,
      String clusterName,
      String clusterFingerprint,
      List<Entry> snapshots) {}

  byte[] encode() {
    ObjectNode json =
        JSON.valueToTree(
            new Content(FORMAT, version, owner.clusterName(), hex(owner.fingerprint()), snapshots));
    if (!notes.isEmpty()) {
      json.set(NOTES, JSON.valueToTree(notes));
    }
    if (abandonedIndex > 0) {
      json.put(ABANDONED_INDEX, abandonedIndex);
    }
    json.put(CHECKSUM, checksumOf(json));
    return (json.toPrettyString() + "\n").getBytes(StandardCharsets.UTF_8);
  }

  /**
   * @param name name of the object for error messages
   * @throws BrokenException if the text is damaged
   * @throws UnknownFormatException if the text has another format
   */
  static Retained decode(String name, byte[] bytes) throws BrokenException, UnknownFormatException {
    try {
      if (!(JSON.readTree(bytes) instanceof ObjectNode json)) {
        throw new BrokenException("not a JSON object");
      }
      JsonNode checksum = json.remove(CHECKSUM);
      if (checksum == null || !checksum.asString("").equals(checksumOf(json))) {
        throw new BrokenException("its checksum is wrong");
      }
      int format = json.path("format").asInt(0);
      if (format != FORMAT) {
        throw new UnknownFormatException(name, format, FORMAT);
      }
      Content content = JSON.treeToValue(json, Content.class);
      Map<String, Note> notes = new TreeMap<>();
      for (Entry entry : content.snapshots()) {
        if (json.path(NOTES).path(entry.id()) instanceof ObjectNode note) {
          notes.put(entry.id(), JSON.treeToValue(note, Note.class));
        }
      }
      long fingerprint = Long.parseUnsignedLong(content.clusterFingerprint(), 16);
      return new Retained(
          content.version(),
          new SnapshotOwner(content.clusterName(), fingerprint),
          content.snapshots(),
          notes,
          json.path(ABANDONED_INDEX).asLong(0));
    } catch (StreamReadException e) {
      throw new BrokenException("it is incomplete, or is no JSON");
    } catch (JacksonException e) {
      throw new BrokenException("not a list of snapshots: " + e.getOriginalMessage());
    } catch (IllegalArgumentException e) {
      throw new BrokenException(Reasons.of(e));
    }
  }

  /** Returns the checksum of the JSON content, which does not depend on its white space. */
  private static String checksumOf(ObjectNode json) {
    SnapshotChecksum checksum = new SnapshotChecksum();
    checksum.update(ByteBuffer.wrap(json.toString().getBytes(StandardCharsets.UTF_8)));
    return hex(checksum.value());
  }

  private static String hex(long number) {
    return "%016x".formatted(number);
  }
}
