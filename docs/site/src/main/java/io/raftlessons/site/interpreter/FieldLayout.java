package io.raftlessons.site.interpreter;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.FieldNode;

/** Assigns the static fields or the instance fields of a class to {@link Slots}. */
final class FieldLayout {
  /** The slots of the fields that the class declares itself. */
  private final Map<String, Integer> slots = new HashMap<>();

  private int intCount;

  /** The initial value of each reference slot: a boxed zero for a number, otherwise null. */
  private Object[] defaults = {};

  /** Returns the layout for a subclass, whose slots follow the slots of this layout. */
  FieldLayout extend() {
    FieldLayout layout = new FieldLayout();
    layout.intCount = intCount;
    layout.defaults = defaults;
    return layout;
  }

  void add(FieldNode field) {
    Type type = Type.getType(field.desc);
    if (Slots.holdsInt(type)) {
      slots.put(field.name, intCount++);
      return;
    }
    int slot = defaults.length;
    slots.put(field.name, slot);
    defaults = Arrays.copyOf(defaults, slot + 1);
    switch (type.getSort()) {
      case Type.LONG -> defaults[slot] = 0L;
      case Type.FLOAT -> defaults[slot] = 0f;
      case Type.DOUBLE -> defaults[slot] = 0d;
      default -> {}
    }
  }

  boolean has(String name) {
    return slots.containsKey(name);
  }

  int slot(String name) {
    return slots.getOrDefault(name, -1);
  }

  int intCount() {
    return intCount;
  }

  Object[] newRefs() {
    return defaults.length == 0 ? defaults : defaults.clone();
  }
}
