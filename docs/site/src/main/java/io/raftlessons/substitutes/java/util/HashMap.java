package io.raftlessons.substitutes.java.util;

import java.io.Serializable;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Replaces TeaVM's {@link java.util.HashMap} by one that iterates in the order of JDK 25. No
 * specification promises that order, but a student's loop over the peers sends its messages in it,
 * so another order gives another run. The test program {@code hashing} checks each rule that
 * affects the order.
 *
 * <p>One case differs. The JDK reorders a bucket of eight or more keys in a table of at least 64
 * buckets, and this class does not.
 */
@SuppressWarnings({"serial", "this-escape"})
public class HashMap<K, V> extends AbstractMap<K, V> implements Cloneable, Serializable {
  private static final int USUAL_BUCKETS = 16;
  private static final int MAX_BUCKETS = 1 << 30;
  static final float USUAL_LOAD = 0.75f;

  /** A table with fewer buckets also grows when a single bucket is crowded. */
  private static final int SMALL_TABLE = 64;

  /** The number of keys in a crowded bucket. */
  private static final int CROWDED = 8;

  /** An entry in its bucket. Only {@link LinkedHashMap} uses {@code older} and {@code newer}. */
  static final class Node<K, V> extends SimpleEntry<K, V> {
    final int hash;
    Node<K, V> nextInBucket;
    Node<K, V> older;
    Node<K, V> newer;

    Node(K key, V value, int hash) {
      super(key, value);
      this.hash = hash;
    }
  }

  private final float load;

  /** The first node of each bucket, or null before the first insertion. */
  private Node<K, V>[] buckets;

  /** The length of the first table, or 0 for the usual length. */
  private int plannedBuckets;

  /** The number of keys above which the table grows. */
  private int limit;

  private int size;

  /** The number of insertions and removals, by which an iterator notices a change. */
  int changes;

  /** The view of the values, or null before its first use. It equals only itself. */
  private Collection<V> valueView;

  public HashMap() {
    load = USUAL_LOAD;
  }

  public HashMap(int capacity) {
    this(capacity, USUAL_LOAD);
  }

  public HashMap(int capacity, float load) {
    if (capacity < 0) {
      throw new IllegalArgumentException("Illegal initial capacity: " + capacity);
    }
    if (!(load > 0)) {
      throw new IllegalArgumentException("Illegal load factor: " + load);
    }
    this.load = load;
    plan(capacity);
  }

  public HashMap(Map<? extends K, ? extends V> map) {
    this();
    putAll(map);
  }

  /** Gives the first table the next power of two as its length, unless more is planned. */
  private void plan(int capacity) {
    plannedBuckets = Math.max(plannedBuckets, 1);
    while (plannedBuckets < Math.min(capacity, MAX_BUCKETS)) {
      plannedBuckets *= 2;
    }
  }

  /** Returns a key's hash code, with the high half mixed into the bits that select the bucket. */
  private static int hashOf(Object key) {
    int code = key == null ? 0 : key.hashCode();
    return code ^ (code >>> 16);
  }

  private int bucketOf(int hash) {
    return hash & (buckets.length - 1);
  }

  Node<K, V> find(Object key) {
    return size == 0 ? null : find(key, hashOf(key));
  }

  private Node<K, V> find(Object key, int hash) {
    Node<K, V> node = buckets[bucketOf(hash)];
    while (node != null && !(node.hash == hash && Objects.equals(key, node.getKey()))) {
      node = node.nextInBucket;
    }
    return node;
  }

  /** Creates or doubles the table. Keys that stay together in a bucket keep their order. */
  @SuppressWarnings("unchecked")
  private void grow() {
    Node<K, V>[] old = buckets;
    int length = old != null ? old.length * 2 : plannedBuckets > 0 ? plannedBuckets : USUAL_BUCKETS;
    buckets = (Node<K, V>[]) new Node<?, ?>[length];
    limit = old != null && old.length >= USUAL_BUCKETS ? limit * 2 : (int) (length * load);
    for (int i = 0; old != null && i < old.length; i++) {
      Node<K, V> node = old[i];
      while (node != null) {
        Node<K, V> next = node.nextInBucket;
        node.nextInBucket = null;
        append(node);
        node = next;
      }
    }
  }

  private void append(Node<K, V> node) {
    Node<K, V> last = buckets[bucketOf(node.hash)];
    if (last == null) {
      buckets[bucketOf(node.hash)] = node;
      return;
    }
    while (last.nextInBucket != null) {
      last = last.nextInBucket;
    }
    last.nextInBucket = node;
  }

  /** Counts a node that is in its bucket, and grows a small table if the bucket is too long. */
  private void count(Node<K, V> added, int longestBucket) {
    size++;
    changes++;
    onAdded(added);
    int length = 0;
    for (Node<K, V> node = buckets[bucketOf(added.hash)]; node != null; node = node.nextInBucket) {
      length++;
    }
    if (length > longestBucket && buckets.length < SMALL_TABLE) {
      grow();
    }
  }

  private void delete(Node<K, V> node) {
    Node<K, V> before = buckets[bucketOf(node.hash)];
    if (before == node) {
      buckets[bucketOf(node.hash)] = node.nextInBucket;
    } else {
      while (before.nextInBucket != node) {
        before = before.nextInBucket;
      }
      before.nextInBucket = node.nextInBucket;
    }
    size--;
    changes++;
    onRemoved(node);
  }

  void onAdded(Node<K, V> node) {}

  void onUsed(Node<K, V> node) {}

  void onRemoved(Node<K, V> node) {}

  /** Returns the node after another one, the first node for null, or null at the end. */
  Node<K, V> after(Node<K, V> node) {
    Node<K, V> next = node == null ? null : node.nextInBucket;
    int bucket = node == null ? 0 : bucketOf(node.hash) + 1;
    while (next == null && size > 0 && bucket < buckets.length) {
      next = buckets[bucket++];
    }
    return next;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public boolean containsKey(Object key) {
    return find(key) != null;
  }

  @Override
  public V get(Object key) {
    return getOrDefault(key, null);
  }

  @Override
  public V getOrDefault(Object key, V otherwise) {
    Node<K, V> node = find(key);
    if (node == null) {
      return otherwise;
    }
    onUsed(node);
    return node.getValue();
  }

  /** Puts a new key last in its bucket, and grows the table afterwards. */
  @Override
  public V put(K key, V value) {
    return put(key, value, true);
  }

  @Override
  public V putIfAbsent(K key, V value) {
    return put(key, value, false);
  }

  private V put(K key, V value, boolean replaces) {
    if (buckets == null) {
      grow();
    }
    int hash = hashOf(key);
    Node<K, V> node = find(key, hash);
    if (node != null) {
      onUsed(node);
      return replaces || node.getValue() == null ? node.setValue(value) : node.getValue();
    }
    node = new Node<>(key, value, hash);
    append(node);
    count(node, CROWDED);
    if (size > limit) {
      grow();
    }
    return null;
  }

  @Override
  public void putAll(Map<? extends K, ? extends V> map) {
    if (buckets == null && !map.isEmpty()) {
      plan((int) Math.ceil(map.size() / (double) load));
    }
    while (buckets != null && map.size() > limit) {
      grow();
    }
    for (Entry<? extends K, ? extends V> entry : map.entrySet()) {
      put(entry.getKey(), entry.getValue());
    }
  }

  /** Grows the table beforehand, and puts a new key first in its bucket, unlike {@link #put}. */
  @Override
  public V compute(K key, BiFunction<? super K, ? super V, ? extends V> function) {
    if (buckets == null || size > limit) {
      grow();
    }
    int hash = hashOf(key);
    Node<K, V> node = find(key, hash);
    int expected = changes;
    V value = function.apply(key, node == null ? null : node.getValue());
    checkUnchanged(expected);
    if (node != null && value == null) {
      delete(node);
    } else if (node != null) {
      node.setValue(value);
      onUsed(node);
    } else if (value != null) {
      node = new Node<>(key, value, hash);
      node.nextInBucket = buckets[bucketOf(hash)];
      buckets[bucketOf(hash)] = node;
      count(node, CROWDED - 1);
    }
    return value;
  }

  @Override
  public V computeIfAbsent(K key, Function<? super K, ? extends V> function) {
    Node<K, V> node = find(key);
    if (node != null && node.getValue() == null) {
      // Unlike compute, this method keeps a key whose new value is null.
      node.setValue(function.apply(key));
      return node.getValue();
    }
    return compute(key, (same, old) -> old != null ? old : function.apply(key));
  }

  @Override
  public V merge(K key, V value, BiFunction<? super V, ? super V, ? extends V> function) {
    Objects.requireNonNull(value);
    return compute(key, (same, old) -> old == null ? value : function.apply(old, value));
  }

  @Override
  public V remove(Object key) {
    Node<K, V> node = find(key);
    if (node == null) {
      return null;
    }
    delete(node);
    return node.getValue();
  }

  @Override
  public void clear() {
    changes++;
    if (size > 0) {
      size = 0;
      Arrays.fill(buckets, null);
    }
  }

  @Override
  public void forEach(BiConsumer<? super K, ? super V> action) {
    forEachNode(node -> action.accept(node.getKey(), node.getValue()));
  }

  /** Visits all nodes. Unlike an iterator, it also notices a change during the last visit. */
  private void forEachNode(Consumer<Node<K, V>> action) {
    int expected = changes;
    for (Node<K, V> node = after(null); node != null; node = after(node)) {
      action.accept(node);
      checkUnchanged(expected);
    }
  }

  private void checkUnchanged(int expected) {
    if (changes != expected) {
      throw new ConcurrentModificationException();
    }
  }

  @Override
  public Set<K> keySet() {
    return new View<>(Node::getKey) {
      @Override
      public boolean contains(Object key) {
        return containsKey(key);
      }

      @Override
      public boolean remove(Object key) {
        int before = size;
        HashMap.this.remove(key);
        return size < before;
      }
    };
  }

  @Override
  public Set<Entry<K, V>> entrySet() {
    return new View<>(node -> node);
  }

  @Override
  public Collection<V> values() {
    if (valueView == null) {
      valueView = newValueView();
    }
    return valueView;
  }

  private Collection<V> newValueView() {
    // A collection of values must not have the equals method of a set.
    Set<V> values = new View<>(Node::getValue);
    return new AbstractCollection<>() {
      @Override
      public Iterator<V> iterator() {
        return values.iterator();
      }

      @Override
      public int size() {
        return size;
      }

      @Override
      public void forEach(Consumer<? super V> action) {
        values.forEach(action);
      }
    };
  }

  /** Shows one part of each node. */
  class View<T> extends AbstractSet<T> {
    private final Function<Node<K, V>, T> part;

    View(Function<Node<K, V>, T> part) {
      this.part = part;
    }

    /** Returns the node that an iterator visits after another one, or first for null. */
    Node<K, V> following(Node<K, V> node) {
      return after(node);
    }

    @Override
    public int size() {
      return size;
    }

    @Override
    public void forEach(Consumer<? super T> action) {
      forEachNode(node -> action.accept(part.apply(node)));
    }

    @Override
    public Iterator<T> iterator() {
      return new Iterator<>() {
        private Node<K, V> next = following(null);
        private Node<K, V> returned;
        private int expected = changes;

        @Override
        public boolean hasNext() {
          return next != null;
        }

        @Override
        public T next() {
          checkUnchanged(expected);
          if (next == null) {
            throw new NoSuchElementException();
          }
          returned = next;
          next = following(next);
          return part.apply(returned);
        }

        @Override
        public void remove() {
          if (returned == null) {
            throw new IllegalStateException();
          }
          checkUnchanged(expected);
          delete(returned);
          returned = null;
          expected = changes;
        }
      };
    }
  }
}
