package io.raftlessons.substitutes.java.util;

import java.util.Optional;

/** Methods of {@link Optional} that differ in TeaVM. */
final class OptionalMethods {
  @Override
  public String toString() {
    Optional<?> self = (Optional<?>) (Object) this;
    return self.isPresent() ? String.format("Optional[%s]", self.get()) : "Optional.empty";
  }
}
