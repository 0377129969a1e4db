package io.raftlessons.site.substitutes.java.util.stream;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Methods of {@link Stream} that differ in TeaVM. */
interface StreamMethods {
  /** Returns a list that accepts null, so it must not be of the class that {@code List.of} uses. */
  default List<Object> toList() {
    Object[] elements = ((Stream<?>) this).toArray();
    return Collections.unmodifiableList(new ArrayList<>(Arrays.asList(elements)));
  }
}
