package io.raftlessons.page.java.util;

import java.util.List;
import java.util.Map;

/** Corrects a part of a {@link java.util.TreeMap}, because {@code clear} empties the whole map. */
class TreeMap$MapViewMethods {
  public void clear() {
    Map<?, ?> view = (Map<?, ?>) (Object) this;
    for (Object key : List.copyOf(view.keySet())) {
      view.remove(key);
    }
  }
}
