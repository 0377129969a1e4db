package io.raftlessons.substitutes.java.util;

import java.util.OptionalLong;

/** Methods of {@link OptionalLong} that differ in TeaVM. */
final class OptionalLongMethods {
  @Override
  public String toString() {
    OptionalLong self = (OptionalLong) (Object) this;
    return self.isPresent()
        ? String.format("OptionalLong[%s]", self.getAsLong())
        : "OptionalLong.empty";
  }
}
