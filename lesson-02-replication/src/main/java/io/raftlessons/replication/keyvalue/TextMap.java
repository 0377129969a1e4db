package io.raftlessons.replication.keyvalue;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map from texts to texts that never changes, like {@link PersistentMap}. It needs less
 * heap, because a key and its value are one byte array, and because an entry of the tree is a block
 * of up to 32 keys. Immutable and therefore thread-safe.
 */
final class TextMap implements Iterable<TextMap.Entry> {
  /** A key and its value in UTF-8. They are decoded each time they are read. */
  static final class Entry {
    /** Separates the key from the value. UTF-8 never contains this byte. */
    private static final byte SEPARATOR = (byte) 0xFF;

    private final byte[] bytes;

    private Entry(byte[] bytes) {
      this.bytes = bytes;
    }

    static Entry of(String key, String value) {
      byte[] first = key.getBytes(UTF_8);
      byte[] second = value.getBytes(UTF_8);
      ByteBuffer both = ByteBuffer.allocate(first.length + 1 + second.length);
      return new Entry(both.put(first).put(SEPARATOR).put(second).array());
    }

    String key() {
      return new String(bytes, 0, keyLength(), UTF_8);
    }

    String value() {
      int start = keyLength() + 1;
      return new String(bytes, start, bytes.length - start, UTF_8);
    }

    private int keyLength() {
      int length = 0;
      while (bytes[length] != SEPARATOR) {
        length++;
      }
      return length;
    }
  }

  static final TextMap EMPTY =
      new TextMap(PersistentMap.<String, byte[][]>empty().with("", new byte[0][]), 0, 0);

  private static final int MAX_BLOCK = 32;
  private static final int MIN_BLOCK = 8;

  /**
   * The heap that an entry needs in addition to its bytes: 16 for the header of the array, 4 for
   * its padding, 4 for the reference to it, and the rest for a share of the block.
   */
  private static final int ENTRY_BYTES = 30;

  /**
   * The entries in ascending order. Each block contains the keys from its own key up to that of the
   * next block. The first block has the key "".
   */
  private final PersistentMap<String, byte[][]> blocks;

  private final int size;

  /** The total length of the entries. */
  private final long bytes;

  private TextMap(PersistentMap<String, byte[][]> blocks, int size, long bytes) {
    this.blocks = blocks;
    this.size = size;
    this.bytes = bytes;
  }

  /**
   * Creates a map in O(n).
   *
   * @param entries in strictly ascending order of their keys
   */
  static TextMap ofSorted(List<Entry> entries) {
    if (entries.isEmpty()) {
      return EMPTY;
    }
    List<String> keys = new ArrayList<>();
    List<byte[][]> blocks = new ArrayList<>();
    long bytes = 0;
    for (int start = 0; start < entries.size(); start += MAX_BLOCK) {
      int end = Math.min(start + MAX_BLOCK, entries.size());
      keys.add(start == 0 ? "" : entries.get(start).key());
      blocks.add(
          entries.subList(start, end).stream().map(entry -> entry.bytes).toArray(byte[][]::new));
    }
    for (Entry entry : entries) {
      bytes += entry.bytes.length;
    }
    return new TextMap(PersistentMap.ofSorted(keys, blocks), entries.size(), bytes);
  }

  /** Returns the number of entries. */
  int size() {
    return size;
  }

  /** Returns the estimated heap of the map, in bytes. */
  long heapBytes() {
    return (long) ENTRY_BYTES * size + bytes;
  }

  /** Returns the value of a key, or null if there is none. */
  @Nullable String get(String key) {
    byte[][] entries = blockOf(key, blocks).value();
    int at = find(key, entries);
    return at < 0 ? null : new Entry(entries[at]).value();
  }

  /** Returns the entry of this map that has the same key and value; otherwise the given entry. */
  Entry intern(Entry entry) {
    String key = entry.key();
    byte[][] entries = blockOf(key, blocks).value();
    int at = find(key, entries);
    return at >= 0 && Arrays.equals(entries[at], entry.bytes) ? new Entry(entries[at]) : entry;
  }

  /** Returns a map in which the key has this value. */
  TextMap with(String key, String value) {
    return replace(key, Entry.of(key, value).bytes);
  }

  /** Returns a map without the key; this map if it has no such key. */
  TextMap without(String key) {
    return find(key, blockOf(key, blocks).value()) < 0 ? this : replace(key);
  }

  /** Returns the entries in ascending order of their keys. */
  @Override
  public Iterator<Entry> iterator() {
    return StreamSupport.stream(blocks.spliterator(), false)
        .flatMap(block -> Arrays.stream(block.value()))
        .map(Entry::new)
        .iterator();
  }

  /**
   * Removes the entry of a key if there is one, and adds a new one.
   *
   * @param added the new entry, or nothing
   */
  private TextMap replace(String key, byte[]... added) {
    PersistentMap.Entry<String, byte[][]> block = blockOf(key, blocks);
    byte[][] old = block.value();
    int at = find(key, old);
    byte[][] before = Arrays.copyOf(old, at < 0 ? -at - 1 : at);
    byte[][] after = Arrays.copyOfRange(old, at < 0 ? before.length : at + 1, old.length);
    byte[][] entries = concat(concat(before, added), after);
    long newBytes = bytes - (at < 0 ? 0 : old[at].length);
    for (byte[] entry : added) {
      newBytes += entry.length;
    }
    return new TextMap(
        store(block.key(), entries, blocks), size + entries.length - old.length, newBytes);
  }

  /** Stores the new entries of a block. Splits a large block, and merges a small one. */
  private static PersistentMap<String, byte[][]> store(
      String key, byte[][] entries, PersistentMap<String, byte[][]> blocks) {
    if (entries.length > MAX_BLOCK) {
      int middle = entries.length / 2;
      return blocks
          .with(key, Arrays.copyOf(entries, middle))
          .with(
              new Entry(entries[middle]).key(),
              Arrays.copyOfRange(entries, middle, entries.length));
    }
    if (entries.length < MIN_BLOCK && !key.isEmpty()) {
      PersistentMap<String, byte[][]> others = blocks.without(key);
      PersistentMap.Entry<String, byte[][]> previous = blockOf(key, others);
      return store(previous.key(), concat(previous.value(), entries), others);
    }
    return blocks.with(key, entries);
  }

  private static byte[][] concat(byte[][] first, byte[][] second) {
    byte[][] both = Arrays.copyOf(first, first.length + second.length);
    System.arraycopy(second, 0, both, first.length, second.length);
    return both;
  }

  private static PersistentMap.Entry<String, byte[][]> blockOf(
      String key, PersistentMap<String, byte[][]> blocks) {
    return Objects.requireNonNull(blocks.floor(key), "the first block has the lowest key");
  }

  /** Returns the position of a key; if it is missing, -1 minus the position where it belongs. */
  private static int find(String key, byte[][] entries) {
    int low = 0;
    int high = entries.length;
    while (low < high) {
      int middle = (low + high) / 2;
      int order = new Entry(entries[middle]).key().compareTo(key);
      if (order == 0) {
        return middle;
      }
      if (order < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return -low - 1;
  }
}
