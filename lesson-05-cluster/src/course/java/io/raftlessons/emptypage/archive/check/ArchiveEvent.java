package io.raftlessons.emptypage.archive.check;

/**
 * A fault or a race in a run of the archive.
 *
 * @param at the number of a request of s0, from 0. If the event does not fit that request, it waits
 *     for the next one that it fits
 */
public record ArchiveEvent(Kind kind, int at) {
  public enum Kind {
    /** The server crashes before the request. */
    CRASH,
    /** The request times out without effect. */
    TIMEOUT,
    /** The request takes effect, and times out. */
    LOST_REPLY,
    /** The request times out, and takes effect after the next request. */
    DELAYED,
    /** The request times out, and takes effect after the next confirmed publish of s0. */
    LATE,
    /** The request times out, and takes effect at the end of the run. */
    VERY_LATE,
    /** This request and all further requests of the operation time out without effect. */
    OUTAGE,
    FIRST_CHANGED,
    LAST_CHANGED,
    TRUNCATED,
    /** Two neighbouring characters change places, which a sum of the characters does not show. */
    SWAPPED,
    /** Before the request, another server publishes a snapshot that is older than all others. */
    OLD_LEADER,
    /** Before the request, another server publishes the snapshot that s0 is publishing. */
    SAME_INDEX,
    NEW_LEADER,
    TWO_NEW_LEADERS;

    boolean isDamage() {
      return this == FIRST_CHANGED || this == LAST_CHANGED || this == TRUNCATED || this == SWAPPED;
    }

    boolean isNewLeader() {
      return this == NEW_LEADER || this == TWO_NEW_LEADERS;
    }

    /** Returns whether the event can happen at a request, and differs there from other events. */
    boolean fits(BucketRequest request, boolean isPublishing) {
      return switch (this) {
        case CRASH, LOST_REPLY, DELAYED, LATE, VERY_LATE -> request.isWrite();
        case FIRST_CHANGED, LAST_CHANGED, TRUNCATED, SWAPPED -> request.hasContent();
        case SAME_INDEX -> isPublishing;
        default -> true;
      };
    }

    /** Returns a content after this kind of damage. The result always has another hash code. */
    String damage(String content) {
      if (content.isEmpty()) {
        return "#";
      }
      String half = content.substring(0, content.length() / 2);
      if (this == TRUNCATED && half.hashCode() != content.hashCode()) {
        return half;
      }
      for (int i = content.length() - 1; this == SWAPPED && i > 0; i--) {
        if (content.charAt(i - 1) != content.charAt(i)) {
          String pair = "" + content.charAt(i) + content.charAt(i - 1);
          return content.substring(0, i - 1) + pair + content.substring(i + 1);
        }
      }
      int position = this == FIRST_CHANGED ? 0 : content.length() - 1;
      char old = content.charAt(position);
      // A digit stays a digit, so that a damaged number can still be parsed.
      char changed = old > '0' && old <= '9' ? (char) (old - 1) : old == '0' ? '1' : '0';
      return content.substring(0, position) + changed + content.substring(position + 1);
    }
  }
}
