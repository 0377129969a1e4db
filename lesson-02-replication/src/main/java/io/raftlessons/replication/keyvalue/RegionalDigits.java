package io.raftlessons.replication.keyvalue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Writes a number in each way that {@code %d} can produce, whatever the default locale is. */
final class RegionalDigits {
  /** The digit zero of each script, in ascending order. The other nine digits follow their zero. */
  private static final int[] ZEROS =
      IntStream.range(0, Character.MAX_VALUE).filter(c -> Character.digit(c, 10) == 0).toArray();

  private RegionalDigits() {}

  /** Returns all spellings of a number that is not negative. The first one has ASCII digits. */
  static List<String> spellings(int number) {
    List<String> spellings = new ArrayList<>();
    for (int zero : ZEROS) {
      StringBuilder spelling = new StringBuilder();
      for (char digit : Integer.toString(number).toCharArray()) {
        spelling.append((char) (zero + digit - '0'));
      }
      spellings.add(spelling.toString());
    }
    return spellings;
  }
}
