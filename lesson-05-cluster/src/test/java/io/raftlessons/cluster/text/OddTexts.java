package io.raftlessons.cluster.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * Checks that a parser accepts or refuses any text quickly. The texts are valid samples in which a
 * short piece is repeated many times. Such texts make patterns backtrack and recursive parsers
 * overflow their stack. The system property {@code odd.seed} selects other texts.
 */
public final class OddTexts {
  private static final long SEED = Long.getLong("odd.seed", 1);
  private static final int RANDOM_TEXTS = 60;
  private static final List<String> PIECES =
      List.of(" ", "\t", "\u00a0", "0", "9", "a", "/", ",", "[", "{\"a\":", "(", "'", "\\", "#");
  private static final List<String> ENDS = List.of("", "x", "!", "\0", "\n", "\u00e9");

  /** Processor time for one text. A busy machine does not change it, unlike the elapsed time. */
  private static final Duration ONE_TEXT = Duration.ofSeconds(1);

  private static final Duration ALL_TEXTS = Duration.ofSeconds(40);

  private OddTexts() {}

  /**
   * Gives odd texts to a parser.
   *
   * @param length number of characters that the repeated piece adds to a sample, at most
   * @param refusal the only type of exception that the parser may throw
   */
  public static void check(
      int length,
      Class<? extends Exception> refusal,
      ThrowingConsumer<String> parser,
      String... samples) {
    assertTimeoutPreemptively(
        ALL_TEXTS,
        () -> {
          for (String text : of(length, samples)) {
            checkOne(text, refusal, parser);
          }
        });
  }

  /** Returns odd texts that are up to {@code length} characters longer than their samples. */
  public static List<String> of(int length, String... samples) {
    Random random = new Random(SEED);
    List<String> texts = new ArrayList<>();
    for (String piece : PIECES) {
      texts.add(piece.repeat(length / piece.length()) + "x");
    }
    for (String sample : samples) {
      texts.add((sample + ",").repeat(length / (sample.length() + 1)) + sample);
    }
    for (int i = 0; i < RANDOM_TEXTS; i++) {
      String sample = samples[i % samples.length];
      int at = random.nextInt(sample.length());
      String piece =
          random.nextBoolean()
              ? PIECES.get(random.nextInt(PIECES.size()))
              : sample.substring(at, Math.min(sample.length(), at + 1 + random.nextInt(16)));
      int times = random.nextInt(3) == 0 ? 1 + random.nextInt(30) : length / piece.length();
      texts.add(
          sample.substring(0, at)
              + piece.repeat(times)
              + sample.substring(at)
              + (random.nextBoolean() ? "" : ENDS.get(random.nextInt(ENDS.size()))));
    }
    return texts;
  }

  /** Gives a single text to a parser, with the same demands as {@link #check}. */
  public static void checkOne(
      String text, Class<? extends Exception> refusal, ThrowingConsumer<String> parser) {
    String which =
        String.format(
            Locale.ROOT,
            "seed %d, %d characters: %.80s",
            SEED,
            text.length(),
            text.replace('\0', '?'));
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long begin = threads.getCurrentThreadCpuTime();
    try {
      parser.accept(text);
    } catch (Throwable thrown) {
      if (!refusal.isInstance(thrown)) {
        throw new AssertionError(which, thrown);
      }
    }
    assertThat(Duration.ofNanos(threads.getCurrentThreadCpuTime() - begin))
        .as("%s", which)
        .isLessThan(ONE_TEXT);
  }
}
