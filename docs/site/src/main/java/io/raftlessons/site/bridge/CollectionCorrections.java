package io.raftlessons.site.bridge;

import io.raftlessons.site.bridge.Corrections.Before;
import io.raftlessons.site.bridge.Corrections.Replaces;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedList;
import java.util.List;
import java.util.ListIterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.SequencedCollection;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The {@link Corrections} for lists, sets and maps. */
@SuppressWarnings("ReferenceEquality")
final class CollectionCorrections {
  /** The prefix of the names of TeaVM's classes for {@code List.of} and similar methods. */
  private static final String IMMUTABLE = "java.util.TemplateCollections";

  /**
   * The prefix of the names of TeaVM's classes for {@code unmodifiableList} and similar methods.
   */
  private static final String UNMODIFIABLE = "java.util.Collections$";

  /** The prefix of the names of TeaVM's classes for {@code List.reversed}. */
  private static final String REVERSED = "java.util.ReversedList";

  private CollectionCorrections() {}

  @Before(of = List.class, methods = "get|set|remove")
  static void checkIndex(List<?> list, int index) {
    if (index >= 0 && index < list.size()) {
      return;
    } else if (list instanceof LinkedList) {
      throw new IndexOutOfBoundsException("Index: " + index + ", Size: " + list.size());
    }
    LanguageCorrections.checkIndex(index, list.size());
  }

  @Before(of = List.class, methods = "add|addAll|listIterator")
  static void checkPosition(List<?> list, int index) {
    if (index < 0 || index > list.size()) {
      throw new IndexOutOfBoundsException("Index: " + index + ", Size: " + list.size());
    }
  }

  @Before(of = List.class, methods = "subList")
  static void checkRange(List<?> list, int from, int to) {
    if (from < 0 || to > list.size()) {
      throw new IndexOutOfBoundsException(from < 0 ? "fromIndex = " + from : "toIndex = " + to);
    }
    if (from > to) {
      throw new IllegalArgumentException("fromIndex(" + from + ") > toIndex(" + to + ")");
    }
  }

  /**
   * Throws for an unmodifiable collection even if the call would change nothing. Checks run in the
   * order of their names, so this one precedes the checks of an index, as in the JDK.
   */
  @Before(
      of = {Collection.class, Map.class},
      methods =
          "add\\w*|set|put\\w*|remove(All|If)?|retainAll|replace\\w*|compute\\w*|merge|clear|sort")
  static void checkChangeable(Object collection) {
    String name = collection.getClass().getName();
    Object base = name.startsWith(REVERSED) ? ((List<?>) collection).reversed() : collection;
    if (isImmutable(base) || name.startsWith(UNMODIFIABLE)) {
      throw new UnsupportedOperationException();
    }
  }

  /** Throws for a list from {@code of} or {@code copyOf} even if the list is empty. */
  @Before(of = SequencedCollection.class, methods = "remove(First|Last)")
  static void checkRemovable(Object collection) {
    if (isImmutable(collection)) {
      throw new UnsupportedOperationException();
    }
  }

  @Before(of = Collections.class, methods = "sort")
  static void checkSortable(List<?> list) {
    checkChangeable(list);
  }

  /** Throws if the caller looks up null in a collection from {@code of} or {@code copyOf}. */
  @Before(
      of = {Collection.class, Map.class},
      methods = "contains(Key|Value)?|get|getOrDefault|indexOf|lastIndexOf")
  static void checkWanted(Object collection, @Nullable Object wanted) {
    if (wanted == null && isImmutable(collection)) {
      throw new NullPointerException();
    }
  }

  private static boolean isImmutable(Object collection) {
    return collection == List.of()
        || collection == Set.of()
        || collection == Map.of()
        || collection.getClass().getName().startsWith(IMMUTABLE);
  }

  @Before(of = Map.class, methods = "merge")
  static void checkValue(Map<?, ?> map, @Nullable Object key, @Nullable Object value) {
    LanguageCorrections.checkNotNull(value);
  }

  @Before(of = Collections.class, methods = "swap")
  static void checkIndexes(List<?> list, int first, int second) {
    checkIndex(list, first);
    checkIndex(list, second);
  }

  @Before(of = List.class, methods = "of\\(Ljava/lang/Object;\\).*")
  static void checkElement(@Nullable Object element) {
    LanguageCorrections.checkNotNull(element);
  }

  @Before(of = Collections.class, methods = "max|min")
  static void checkNotEmpty(Collection<?> values) {
    if (values.isEmpty()) {
      throw new NoSuchElementException();
    }
  }

  @Before(of = ArrayList.class, methods = "<init>")
  static void checkCapacity(int capacity) {
    if (capacity < 0) {
      throw new IllegalArgumentException("Illegal Capacity: " + capacity);
    }
  }

  /** Adds a copy of the source collection, because TeaVM fails if a list is added to itself. */
  @Replaces(Collection.class)
  static boolean addAll(Collection<Object> target, Collection<Object> source) {
    return target.addAll(target == source ? new ArrayList<>(source) : source);
  }

  /** Returns a list that, unlike {@code List.of()}, accepts a call that changes nothing. */
  @Replaces(Collections.class)
  static List<Object> emptyList() {
    return Arrays.asList(new Object[0]);
  }

  /** Returns a set that, unlike {@code Set.of()}, accepts a call that changes nothing. */
  @Replaces(Collections.class)
  static Set<Object> emptySet() {
    return new HashMap<>().keySet();
  }

  /** Returns a map that, unlike {@code Map.of()}, accepts a call that changes nothing. */
  @Replaces(Collections.class)
  static Map<Object, Object> emptyMap() {
    return new AbstractMap<>() {
      @Override
      public Set<Entry<Object, Object>> entrySet() {
        return new HashMap<>().entrySet();
      }
    };
  }

  @Replaces(Collections.class)
  static List<Object> singletonList(Object element) {
    return Collections.unmodifiableList(new ArrayList<>(Collections.singletonList(element)));
  }

  @Replaces(Collections.class)
  static Set<Object> singleton(Object element) {
    return Collections.unmodifiableSet(new HashSet<>(Collections.singleton(element)));
  }

  @Replaces(Iterable.class)
  static Iterator<?> iterator(Iterable<Object> elements) {
    return elements instanceof List<Object> list ? new Cursor(list, 0) : elements.iterator();
  }

  @Replaces(List.class)
  static ListIterator<?> listIterator(List<Object> list) {
    return new Cursor(list, 0);
  }

  @Replaces(List.class)
  static ListIterator<?> listIterator(List<Object> list, int index) {
    return new Cursor(list, index);
  }

  @Replaces(Iterable.class)
  static void forEach(Iterable<Object> elements, Consumer<Object> action) {
    if (elements instanceof List<Object> list) {
      new Cursor(list, 0).forEachRemaining(action);
    } else {
      elements.forEach(action);
    }
  }

  /**
   * An iterator that ends at the list's current size, so it detects the same concurrent
   * modifications as the JDK's iterator. This class takes a new iterator from TeaVM after each
   * change, because the old iterator loses its position.
   */
  private static final class Cursor implements ListIterator<Object> {
    private final List<Object> list;
    private ListIterator<Object> position;

    Cursor(List<Object> list, int index) {
      this.list = list;
      position = list.listIterator(index);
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
    public int nextIndex() {
      return position.nextIndex();
    }

    @Override
    public boolean hasPrevious() {
      return position.hasPrevious();
    }

    @Override
    public Object previous() {
      return position.previous();
    }

    @Override
    public int previousIndex() {
      return position.previousIndex();
    }

    @Override
    public void set(Object element) {
      position.set(element);
    }

    @Override
    public void add(Object element) {
      int index = position.nextIndex();
      position.add(element);
      position = list.listIterator(index + 1);
    }

    @Override
    public void remove() {
      position.remove();
      position = list.listIterator(position.nextIndex());
    }
  }
}
