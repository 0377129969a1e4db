package io.raftlessons.substitutes.java.util;

import java.util.AbstractMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;

/** Replaces TeaVM's {@link java.util.LinkedHashMap}, which needs TeaVM's own {@code HashMap}. */
@SuppressWarnings({"serial", "this-escape"})
public class LinkedHashMap<K, V> extends HashMap<K, V> implements SequencedMap<K, V> {
  /** Whether reading or replacing a value makes its key the newest one. */
  private boolean accessOrder;

  private Node<K, V> oldest;
  private Node<K, V> newest;

  public LinkedHashMap() {}

  public LinkedHashMap(int capacity) {
    super(capacity);
  }

  public LinkedHashMap(int capacity, float load) {
    super(capacity, load);
  }

  public LinkedHashMap(int capacity, float load, boolean accessOrder) {
    super(capacity, load);
    this.accessOrder = accessOrder;
  }

  public LinkedHashMap(Map<? extends K, ? extends V> map) {
    putAll(map);
  }

  @Override
  Node<K, V> after(Node<K, V> node) {
    return node == null ? oldest : node.newer;
  }

  @Override
  void onAdded(Node<K, V> node) {
    node.older = newest;
    node.newer = null;
    if (newest == null) {
      oldest = node;
    } else {
      newest.newer = node;
    }
    newest = node;
  }

  @Override
  void onUsed(Node<K, V> node) {
    if (accessOrder) {
      makeNewest(node);
    }
  }

  private void makeNewest(Node<K, V> node) {
    if (node != newest) {
      onRemoved(node);
      onAdded(node);
      changes++;
    }
  }

  @Override
  void onRemoved(Node<K, V> node) {
    if (node.older == null) {
      oldest = node.newer;
    } else {
      node.older.newer = node.newer;
    }
    if (node.newer == null) {
      newest = node.older;
    } else {
      node.newer.older = node.older;
    }
  }

  @Override
  public void clear() {
    super.clear();
    oldest = null;
    newest = null;
  }

  @Override
  public V putFirst(K key, V value) {
    V previous = put(key, value);
    Node<K, V> node = find(key);
    if (node != oldest) {
      onRemoved(node);
      node.older = null;
      node.newer = oldest;
      oldest.older = node;
      oldest = node;
      changes++;
    }
    return previous;
  }

  @Override
  public V putLast(K key, V value) {
    V previous = put(key, value);
    makeNewest(find(key));
    return previous;
  }

  @Override
  public SequencedMap<K, V> reversed() {
    return new Reversed();
  }

  /** A view that iterates from the newest key to the oldest. */
  private final class Reversed extends AbstractMap<K, V> implements SequencedMap<K, V> {
    @Override
    public V get(Object key) {
      return LinkedHashMap.this.get(key);
    }

    @Override
    public V put(K key, V value) {
      return LinkedHashMap.this.put(key, value);
    }

    @Override
    public V putFirst(K key, V value) {
      return LinkedHashMap.this.putLast(key, value);
    }

    @Override
    public V putLast(K key, V value) {
      return LinkedHashMap.this.putFirst(key, value);
    }

    @Override
    public SequencedMap<K, V> reversed() {
      return LinkedHashMap.this;
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
      return new View<Entry<K, V>>(node -> node) {
        @Override
        Node<K, V> following(Node<K, V> node) {
          return node == null ? newest : node.older;
        }

        @Override
        public void forEach(Consumer<? super Entry<K, V>> action) {
          iterator().forEachRemaining(action);
        }
      };
    }
  }
}
