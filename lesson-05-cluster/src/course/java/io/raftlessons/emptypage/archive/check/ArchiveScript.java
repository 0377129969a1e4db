package io.raftlessons.emptypage.archive.check;

import io.raftlessons.emptypage.archive.Archive.Snapshot;
import java.util.List;

/**
 * The snapshots that a run of the archive publishes, and the limits of its bucket.
 *
 * @param indexes the indexes in the order of their publication. No power of ten closely follows the
 *     last one, so the names that new leaders add during a restore sort after the newest snapshot
 * @param lengths the lengths of the states; the remainder of an index selects one
 * @param pageSize the most names in a page of a list
 * @param retries whether a failed publish is repeated with the same snapshot
 */
public record ArchiveScript(
    List<Integer> indexes, List<Integer> lengths, int maxLength, int pageSize, boolean retries) {
  public static final ArchiveScript SHORT =
      new ArchiveScript(List.of(5, 9, 10), List.of(450, 400, 230), 200, 4, false);

  public static final ArchiveScript RETRYING =
      new ArchiveScript(List.of(95, 99, 100), List.of(200, 30, 201), 200, 2, true);

  public static final ArchiveScript LARGE =
      new ArchiveScript(
          List.of(2_000_000_003, 2_000_000_007, 2_000_000_008),
          List.of(1, 5_300, 500),
          500,
          6,
          true);

  /** The script that finds names with too few leading zeros. */
  public static final ArchiveScript BILLION =
      new ArchiveScript(
          List.of(999_999_995, 999_999_999, 1_000_000_000), List.of(256, 600, 255), 256, 3, false);

  /** The script of the runs that count objects. All of its states have the same length. */
  public static final ArchiveScript STEADY =
      new ArchiveScript(List.of(101), List.of(450), 200, 2, false);

  /** The script in which s0 publishes, and later restores the snapshot of another server. */
  public static final ArchiveScript FOLLOWING =
      new ArchiveScript(List.of(5), List.of(230), 200, 4, false);

  /** The script in which an object of the newest snapshot rots, and the uploads go on. */
  public static final ArchiveScript ROTTING =
      new ArchiveScript(List.of(10), List.of(230), 200, 4, false);

  /** The script of a store without writes: the index rises, and the state stays the same. */
  public static final ArchiveScript IDLE =
      new ArchiveScript(List.of(5, 6, 7), List.of(230), 200, 4, false);

  /**
   * The script in which each index begins and ends with all earlier ones, so that a loose match of
   * names hits the wrong snapshot. Part 10 of snapshot 1 also has the digits of part 0 of 11.
   */
  public static final ArchiveScript SIMILAR_INDEXES =
      new ArchiveScript(
          List.of(
              1,
              11,
              111,
              1_111,
              11_111,
              111_111,
              1_111_111,
              11_111_111,
              111_111_111,
              1_111_111_111),
          List.of(30, 2_150, 230, 30, 230, 30, 230, 30, 230),
          200,
          6,
          false);

  /** The script whose states have characters that an encoding or an escape can lose. */
  public static final ArchiveScript UNUSUAL =
      new ArchiveScript(List.of(5), List.of(450), 200, 4, false);

  private static final List<String> UNUSUAL_SEPARATORS =
      List.of("\r\n", "\\n", "\"", "%", "$", "#", "\0", "\u00e9", "\u20ac");

  private static final List<String> SEPARATORS = List.of(" ", "\n", ";", ",", ":", "|", "/", "\t");

  /** Returns the snapshot with an index. Its state begins and ends with white space. */
  Snapshot snapshot(int index) {
    int length = lengths.get(index % lengths.size());
    int version = equals(IDLE) ? 1 : index;
    List<String> separators = equals(UNUSUAL) ? UNUSUAL_SEPARATORS : SEPARATORS;
    StringBuilder state = new StringBuilder();
    for (int key = 0; state.length() < length; key++) {
      state.append(separators.get(key % separators.size()));
      state.append('k').append(key).append("=v").append(version);
    }
    return new Snapshot(index, state.substring(0, length - 1) + "\n");
  }
}
