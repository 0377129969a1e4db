package io.raftlessons.substitutes.java.security;

import static java.lang.Integer.rotateRight;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.stream.IntStream;

/** Computes SHA-256 (FIPS 180-4), because TeaVM has no digests. */
public final class MessageDigest implements Cloneable {
  private static final int[] PRIMES =
      IntStream.rangeClosed(2, 311)
          .filter(n -> IntStream.range(2, n).noneMatch(divisor -> n % divisor == 0))
          .toArray();

  private static final int[] START =
      Arrays.stream(PRIMES).limit(8).map(prime -> fraction(Math.sqrt(prime))).toArray();
  private static final int[] ROUNDS =
      Arrays.stream(PRIMES).map(prime -> fraction(Math.cbrt(prime))).toArray();

  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final int[] words = new int[64];

  private MessageDigest() {}

  public static MessageDigest getInstance(String algorithm) throws NoSuchAlgorithmException {
    if (!algorithm.equals("SHA-256")) {
      throw new NoSuchAlgorithmException(algorithm);
    }
    return new MessageDigest();
  }

  @Override
  public Object clone() {
    MessageDigest copy = new MessageDigest();
    copy.update(ByteBuffer.wrap(bytes.toByteArray()));
    return copy;
  }

  public void update(ByteBuffer data) {
    while (data.hasRemaining()) {
      bytes.write(data.get());
    }
  }

  public byte[] digest(byte[] last) {
    bytes.write(last, 0, last.length);
    return digest();
  }

  public byte[] digest() {
    ByteBuffer padded = ByteBuffer.allocate((bytes.size() + 72) / 64 * 64);
    padded.put(bytes.toByteArray()).put((byte) 0x80);
    padded.putLong(padded.capacity() - 8, bytes.size() * 8L).rewind();
    bytes.reset();
    int[] hash = START.clone();
    while (padded.hasRemaining()) {
      addBlock(hash, padded);
    }
    ByteBuffer digest = ByteBuffer.allocate(32);
    for (int word : hash) {
      digest.putInt(word);
    }
    return digest.array();
  }

  private static int fraction(double root) {
    return (int) (long) ((root - Math.floor(root)) * (1L << 32));
  }

  private void addBlock(int[] hash, ByteBuffer block) {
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
      first += (e & now[5] ^ ~e & now[6]) + ROUNDS[i] + words[i];
      int a = now[0];
      int second = rotateRight(a, 2) ^ rotateRight(a, 13) ^ rotateRight(a, 22);
      second += a & now[1] ^ a & now[2] ^ now[1] & now[2];
      for (int j = 7; j > 0; j--) {
        now[j] = now[j - 1];
      }
      now[4] += first;
      now[0] = first + second;
    }
    for (int i = 0; i < 8; i++) {
      hash[i] += now[i];
    }
  }
}
