package io.raftlessons.substitutes.java.util;

import java.util.Map;

/** Replaces TeaVM's {@link java.util.LinkedHashMap}, which needs TeaVM's own {@code HashMap}. */
@SuppressWarnings({"serial", "this-escape"})
public class LinkedHashMap<K, V> extends HashMap<K, V> {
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
    if (accessOrder && node != newest) {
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
}
