package io.raftlessons.substitutes.io.raftlessons.cluster.log;

import io.raftlessons.cluster.log.Chain;
import java.util.HashMap;
import java.util.Map;

/** Replaces the methods of {@link Chain} that need a JSON library. */
class ChainMethods {
  static final Map<String, Chain> BY_TEXT = new HashMap<>();

  public static Chain parse(String text) {
    return BY_TEXT.get(text);
  }

  public String text() {
    BY_TEXT.put(toString(), (Chain) (Object) this);
    return toString();
  }
}
