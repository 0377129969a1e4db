package io.raftlessons.substitutes.org.assertj.core.configuration;

import java.util.ArrayList;
import java.util.List;

/** Finds no extensions of AssertJ. The course has none. */
final class Services {
  private Services() {}

  public static <S> S get(Class<S> type, S otherwise) {
    return otherwise;
  }

  public static <S> List<S> getAll(Class<S> type) {
    return new ArrayList<>();
  }
}
