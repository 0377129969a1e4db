package io.raftlessons.cluster.s3;

import io.raftlessons.runtime.UnknownFormatException;
import io.raftlessons.snapshots.SnapshotChecksum;
import io.raftlessons.snapshots.SnapshotMetas;
import io.raftlessons.wire.SnapshotMeta;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import tools.jackson.core.JacksonException;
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
 */
record Retained(long version, SnapshotOwner owner, List<Entry> snapshots) {
  static final int FORMAT = 1;

  /** Maximum size of the encoded list in bytes. */
  static final int MAX_BYTES = 1 << 20;

  private static final String CHECKSUM = "checksum";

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

    /** Returns the key. Because of its fixed width, keys are sorted by log index. */
    static String key(SnapshotMeta meta) {
      return String.format(Locale.ROOT, "lsn_%020d-snap_%s", meta.getIndex(), meta.getId());
    }
  }

  Retained {
    snapshots = List.copyOf(snapshots);
  }

  Optional<Entry> find(String id) {
    return snapshots.stream().filter(entry -> entry.id().equals(id)).findFirst();
  }

  /** Returns the highest index; 0 if there are no snapshots. */
  long newestIndex() {
    return snapshots.isEmpty() ? 0 : snapshots.get(0).index();
  }

  /** Returns the lowest index; 0 if there are no snapshots. */
  long oldestIndex() {
    return snapshots.isEmpty() ? 0 : snapshots.get(snapshots.size() - 1).index();
  }

  /** Returns the next list, which has at most {@code retain} snapshots. */
  Retained with(Entry newest, int retain) {
    List<Entry> next = new ArrayList<>();
    next.add(newest);
    next.addAll(snapshots.subList(0, Math.min(retain - 1, snapshots.size())));
    return new Retained(version + 1, owner, next);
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
            : List.of(last));
  }

  /** The content of the file, without its checksum. */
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
      long fingerprint = Long.parseUnsignedLong(content.clusterFingerprint(), 16);
      return new Retained(
          content.version(),
          new SnapshotOwner(content.clusterName(), fingerprint),
          content.snapshots());
    } catch (JacksonException e) {
      throw new BrokenException("not a list of snapshots: " + e.getOriginalMessage());
    } catch (IllegalArgumentException e) {
      throw new BrokenException(String.valueOf(e.getMessage()));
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
