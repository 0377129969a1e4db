package io.raftlessons.site.bridge;

import io.raftlessons.site.bridge.Corrections.Of;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedList;
import java.util.List;
import java.util.ListIterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The {@link Corrections} for lists, sets and maps. */
final class CollectionCorrections {
  /** The names of TeaVM's classes for {@code List.of} and its like begin with this. */
  private static final String IMMUTABLE = "java.util.TemplateCollections";

  private CollectionCorrections() {}

  @Of(List.class)
  static Object get(List<?> list, int index) {
    return list.get(checked(index, list));
  }

  @Of(List.class)
  static Object set(List<Object> list, int index, Object element) {
    return list.set(isChangeable(list) ? checked(index, list) : index, element);
  }

  @Of(List.class)
  static Object remove(List<?> list, int index) {
    return list.remove(isChangeable(list) ? checked(index, list) : index);
  }

  /**
   * Returns whether a list surely allows changes. Another list may refuse them before the index.
   */
  private static boolean isChangeable(List<?> list) {
    return list instanceof ArrayList || list instanceof LinkedList;
  }

  private static int checked(int index, List<?> list) {
    if (index < 0 || index >= list.size()) {
      throw new IndexOutOfBoundsException(
          "Index " + index + " out of bounds for length " + list.size());
    }
    return index;
  }

  @Of(List.class)
  static List<?> subList(List<?> list, int from, int to) {
    if (from < 0 || to > list.size()) {
      throw new IndexOutOfBoundsException(from < 0 ? "fromIndex = " + from : "toIndex = " + to);
    }
    if (from > to) {
      throw new IllegalArgumentException("fromIndex(" + from + ") > toIndex(" + to + ")");
    }
    return list.subList(from, to);
  }

  @Of(Iterable.class)
  static Iterator<?> iterator(Iterable<?> elements) {
    return elements instanceof List<?> list ? new Cursor(list) : elements.iterator();
  }

  @Of(Iterable.class)
  static void forEach(Iterable<Object> elements, Consumer<Object> action) {
    if (elements instanceof List<Object> list) {
      new Cursor(list).forEachRemaining(action);
    } else {
      elements.forEach(action);
    }
  }

  /** Ends at the list's current size, so it notices the same changes as the JDK's iterator. */
  private static final class Cursor implements Iterator<Object> {
    private final List<?> list;
    private final ListIterator<?> position;

    Cursor(List<?> list) {
      this.list = list;
      position = list.listIterator();
    }

    @Override
    public boolean hasNext() {
      int next = position.nextIndex();
      return list instanceof LinkedList ? next < list.size() : next != list.size();
    }

    @Override
    public Object next() {
      return position.next();
    }

    @Override
    public void remove() {
      position.remove();
    }
  }

  @Of(Collection.class)
  static boolean contains(Collection<?> collection, @Nullable Object element) {
    refuseNull(collection, element);
    return collection.contains(element);
  }

  @Of(Map.class)
  static boolean containsKey(Map<?, ?> map, @Nullable Object key) {
    refuseNull(map, key);
    return map.containsKey(key);
  }

  @Of(Map.class)
  static @Nullable Object get(Map<?, ?> map, @Nullable Object key) {
    refuseNull(map, key);
    return map.get(key);
  }

  /** Throws if a collection from {@code of} or {@code copyOf} is asked for null. */
  private static void refuseNull(Object collection, @Nullable Object wanted) {
    if (wanted == null && collection.getClass().getName().startsWith(IMMUTABLE)) {
      throw new NullPointerException();
    }
  }

  @Of(Collections.class)
  static List<Object> singletonList(Object element) {
    return Collections.unmodifiableList(new ArrayList<>(Collections.singletonList(element)));
  }

  @Of(Collections.class)
  static Set<Object> singleton(Object element) {
    return Collections.unmodifiableSet(new HashSet<>(Collections.singleton(element)));
  }

  @Of(Collections.class)
  static Comparable<Object> max(Collection<Comparable<Object>> values) {
    return Collections.max(notEmpty(values));
  }

  @Of(Collections.class)
  static Object max(Collection<Object> values, Comparator<Object> order) {
    return Collections.max(notEmpty(values), order);
  }

  @Of(Collections.class)
  static Comparable<Object> min(Collection<Comparable<Object>> values) {
    return Collections.min(notEmpty(values));
  }

  @Of(Collections.class)
  static Object min(Collection<Object> values, Comparator<Object> order) {
    return Collections.min(notEmpty(values), order);
  }

  private static <T> Collection<T> notEmpty(Collection<T> values) {
    if (values.isEmpty()) {
      throw new NoSuchElementException();
    }
    return values;
  }
}
