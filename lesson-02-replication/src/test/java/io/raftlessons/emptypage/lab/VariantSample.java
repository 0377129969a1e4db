package io.raftlessons.emptypage.lab;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Selects one in N variants with {@code -Demptypage.sample=N}, and all of them without it. */
public final class VariantSample {
  private static final int STEP = Integer.getInteger("emptypage.sample", 1);

  private VariantSample() {}

  /** Returns the same sample in each run. The sample includes the first variant. */
  public static <T> Stream<T> of(Stream<T> variants) {
    List<T> all = variants.toList();
    return IntStream.range(0, all.size()).filter(index -> index % STEP == 0).mapToObj(all::get);
  }
}
