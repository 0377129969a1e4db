package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Selects one in N variants with {@code -Demptypage.sample=N}, and all of them without it. */
public final class VariantSample {
  private static final int STEP = Integer.getInteger("emptypage.sample", 1);
  private static final Pattern RULE = Pattern.compile("Breaks ([A-Z_]+)\\.");

  private VariantSample() {}

  /** Returns the same sample in each run. The sample includes the first variant. */
  public static <T> Stream<T> of(Stream<T> variants) {
    List<T> all = variants.toList();
    return IntStream.range(0, all.size()).filter(index -> index % STEP == 0).mapToObj(all::get);
  }

  /** Returns a sample that also has a variant for each {@link #namedRule} of each stage. */
  public static Stream<Variant> ofWrong(Stream<Variant> variants) {
    List<Variant> all = variants.toList();
    List<Variant> regular = of(all.stream()).toList();
    Set<String> covered = new HashSet<>();
    regular.forEach(variant -> covered.add(stageAndRule(variant)));
    List<Variant> sample = new ArrayList<>(regular);
    for (Variant variant : all) {
      if (namedRule(variant).isPresent() && covered.add(stageAndRule(variant))) {
        sample.add(variant);
      }
    }
    return sample.stream();
  }

  /** Returns the rule in a variant's comment "Breaks RULE."; empty without such a comment. */
  public static Optional<Rule> namedRule(Variant variant) {
    Matcher name = RULE.matcher(variant.comment());
    return name.find() ? Optional.of(Rule.valueOf(name.group(1))) : Optional.empty();
  }

  /** Fails if a variant stands for another rule in the sample than the one that it breaks. */
  static void assertBreaksNamedRule(Variant variant, Story story) {
    namedRule(variant).ifPresent(rule -> assertThat(story.rule()).isEqualTo(rule));
  }

  private static String stageAndRule(Variant variant) {
    return variant.failedStage() + " " + namedRule(variant);
  }
}
