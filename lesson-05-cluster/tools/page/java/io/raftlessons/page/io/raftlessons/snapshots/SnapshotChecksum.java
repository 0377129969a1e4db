package io.raftlessons.page.io.raftlessons.snapshots;

import static java.lang.Integer.rotateRight;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;

/** Computes the SHA-256 itself, because TeaVM has no {@code MessageDigest}. */
public final class SnapshotChecksum {
  private static final int[] PRIMES =
      IntStream.rangeClosed(2, 311)
          .filter(n -> IntStream.range(2, n).noneMatch(divisor -> n % divisor == 0))
          .toArray();

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

  public void update(ByteBuffer data) {
    while (data.hasRemaining()) {
      bytes.write(data.get());
    }
  }

  public long value() {
    ByteBuffer padded = ByteBuffer.allocate((bytes.size() + 72) / 64 * 64);
    padded.put(bytes.toByteArray()).put((byte) 0x80);
    padded.putLong(padded.capacity() - 8, bytes.size() * 8L).rewind();
    bytes.reset();
    int[] hash = IntStream.range(0, 8).map(i -> fraction(Math.sqrt(PRIMES[i]))).toArray();
    while (padded.hasRemaining()) {
      addBlock(hash, padded);
    }
    return (long) hash[0] << 32 | hash[1] & 0xffffffffL;
  }

  private static int fraction(double root) {
    return (int) (long) ((root - Math.floor(root)) * (1L << 32));
  }

  private static void addBlock(int[] hash, ByteBuffer block) {
    int[] words = new int[64];
    int[] now = hash.clone();
    for (int i = 0; i < 64; i++) {
      if (i < 16) {
        words[i] = block.getInt();
      } else {
        int a = words[i - 15];
        int b = words[i - 2];
        words[i] = words[i - 16] + (rotateRight(a, 7) ^ rotateRight(a, 18) ^ a >>> 3);
        words[i] += words[i - 7] + (rotateRight(b, 17) ^ rotateRight(b, 19) ^ b >>> 10);
      }
      int e = now[4];
      int first = now[7] + (rotateRight(e, 6) ^ rotateRight(e, 11) ^ rotateRight(e, 25));
      first += (e & now[5] ^ ~e & now[6]) + fraction(Math.cbrt(PRIMES[i])) + words[i];
      int a = now[0];
      int second = rotateRight(a, 2) ^ rotateRight(a, 13) ^ rotateRight(a, 22);
      second += a & now[1] ^ a & now[2] ^ now[1] & now[2];
      System.arraycopy(now, 0, now, 1, 7);
      now[4] += first;
      now[0] = first + second;
    }
    for (int i = 0; i < 8; i++) {
      hash[i] += now[i];
    }
  }
}
