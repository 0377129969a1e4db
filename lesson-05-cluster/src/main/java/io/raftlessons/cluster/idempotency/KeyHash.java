package io.raftlessons.cluster.idempotency;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import java.nio.ByteBuffer;

/**
 * Stands for an idempotency key of any length. The first 32 bits say which partition has the key,
 * so that a backup can be restored with another number of partitions. The other 96 bits come from
 * SHA-256. Among a million keys, two have the same bits with a probability below 10^-17.
 */
public record KeyHash(long high, long low) implements Comparable<KeyHash> {
  static final KeyHash LOWEST = new KeyHash(Long.MIN_VALUE, Long.MIN_VALUE);

  /**
   * Returns the hash of a key that consists of several texts.
   *
   * @param route the unsigned number whose remainder is the partition of the key
   */
  public static KeyHash of(int route, String... texts) {
    Hasher sha256 = Hashing.sha256().newHasher();
    for (String text : texts) {
      sha256.putInt(text.length()).putUnencodedChars(text);
    }
    ByteBuffer bits = ByteBuffer.wrap(sha256.hash().asBytes()).putInt(0, route);
    return new KeyHash(bits.getLong(), bits.getLong());
  }

  /** Returns the unsigned number whose remainder is the partition of the key. */
  public int route() {
    return (int) (high >> Integer.SIZE);
  }

  /** Returns the next lower hash. Must not be called for {@link #LOWEST}. */
  KeyHash previous() {
    return new KeyHash(low == Long.MIN_VALUE ? high - 1 : high, low - 1);
  }

  int partition(int partitions) {
    return Integer.remainderUnsigned(route(), partitions);
  }

  @Override
  public int compareTo(KeyHash other) {
    return high == other.high ? Long.compare(low, other.low) : Long.compare(high, other.high);
  }
}
