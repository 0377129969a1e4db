package io.raftlessons.substitutes.org.assertj.core.presentation;

import io.raftlessons.site.lesson.AssertedValues;
import org.jspecify.annotations.Nullable;

/** Prints values through {@link AssertedValues}. */
class StandardRepresentationMethods {
  public @Nullable String toStringOf(@Nullable Object value) {
    return new AssertedValues().toStringOf(value);
  }
}
