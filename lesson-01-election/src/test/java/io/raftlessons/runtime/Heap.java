package io.raftlessons.runtime;

import java.lang.ref.Reference;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.openjdk.jol.vm.VM;
import org.slf4j.Logger;

/** Measures a graph of objects with JOL. The result does not depend on other tests in the JVM. */
public final class Heap {
  /** The types that lead to the objects of the whole JVM. JOL's own walk cannot leave them out. */
  private static final List<Class<?>> SHARED =
      List.of(
          Thread.class,
          ThreadGroup.class,
          Class.class,
          ClassLoader.class,
          Reference.class,
          Logger.class);

  static {
    // JOL needs this option for the fields of records and lambdas.
    System.setProperty("jol.magicFieldOffset", "true");
    // Sizes need no agent, and many machines forbid attaching one.
    System.setProperty("jol.skipDynamicAttach", "true");
    System.setProperty("jol.skipHotspotSAAttach", "true");
  }

  /** The positions of the references within the objects of each class, in bytes. */
  private final Map<Class<?>, List<Long>> offsets = new HashMap<>();

  private Heap() {}

  /** Returns the size of an object and of all objects that it keeps alive, in bytes. */
  public static long bytesOf(Object root) {
    Heap heap = new Heap();
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    seen.add(root);
    Deque<Object> open = new ArrayDeque<>(seen);
    long bytes = 0;
    while (!open.isEmpty()) {
      Object object = open.remove();
      bytes += VM.current().sizeOf(object);
      for (Object next : heap.referencesOf(object)) {
        if (next != null
            && seen.add(next)
            && SHARED.stream().noneMatch(type -> type.isInstance(next))) {
          open.add(next);
        }
      }
    }
    return bytes;
  }

  private List<Object> referencesOf(Object object) {
    if (object instanceof Object[] array) {
      return Arrays.asList(array);
    }
    return offsets.computeIfAbsent(object.getClass(), Heap::offsetsOfReferences).stream()
        .map(offset -> VM.current().getObject(object, offset))
        .toList();
  }

  private static List<Long> offsetsOfReferences(Class<?> type) {
    List<Long> found = new ArrayList<>();
    for (Class<?> owner = type; owner != null; owner = owner.getSuperclass()) {
      for (Field field : owner.getDeclaredFields()) {
        if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
          found.add(VM.current().fieldOffset(field));
        }
      }
    }
    return found;
  }
}
