package io.raftlessons.substitutes.java.util.stream;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Methods of {@link Stream} that differ in TeaVM. */
interface StreamMethods {
  /** Returns an unmodifiable list that, unlike a list from {@code List.of}, accepts null. */
  default List<Object> toList() {
    Object[] elements = ((Stream<?>) this).toArray();
    return Collections.unmodifiableList(new ArrayList<>(Arrays.asList(elements)));
  }
}
