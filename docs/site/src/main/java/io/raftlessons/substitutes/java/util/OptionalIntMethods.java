package io.raftlessons.substitutes.java.util;

import java.util.OptionalInt;

/** Methods of {@link OptionalInt} that differ in TeaVM. */
final class OptionalIntMethods {
  @Override
  public String toString() {
    OptionalInt self = (OptionalInt) (Object) this;
    return self.isPresent()
        ? String.format("OptionalInt[%s]", self.getAsInt())
        : "OptionalInt.empty";
  }
}
