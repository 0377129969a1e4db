package io.raftlessons.substitutes.java.util;

import java.util.OptionalDouble;

/** Methods of {@link OptionalDouble} that differ in TeaVM. */
final class OptionalDoubleMethods {
  @Override
  public String toString() {
    OptionalDouble self = (OptionalDouble) (Object) this;
    return self.isPresent()
        ? String.format("OptionalDouble[%s]", self.getAsDouble())
        : "OptionalDouble.empty";
  }
}
