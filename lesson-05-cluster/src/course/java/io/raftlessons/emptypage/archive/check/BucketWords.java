package io.raftlessons.emptypage.archive.check;

import io.raftlessons.emptypage.archive.Archive.Snapshot;
import io.raftlessons.emptypage.archive.check.ArchiveEvent.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The words for requests to a bucket, and for the contents of its objects. */
final class BucketWords {
  /** The length up to which a content is quoted in full. */
  private static final int MAX_QUOTE = 48;

  /** The length below which a content may be part of a state by chance. */
  private static final int MIN_PART = 12;

  private static final int MAX_NAMES = 4;

  private final List<Snapshot> snapshots;

  /** The contents that damaged writes have stored, or that have rotted. */
  private final List<String> damaged = new ArrayList<>();

  /** Creates the words of a run. The caller adds each snapshot that the run publishes. */
  BucketWords(List<Snapshot> snapshots) {
    this.snapshots = snapshots;
  }

  static String names(List<String> names) {
    if (names.size() <= MAX_NAMES) {
      return names.isEmpty() ? "no names" : String.join(", ", names);
    }
    return names.size() + " names from " + names.get(0) + " to " + names.get(names.size() - 1);
  }

  void markDamaged(String content) {
    damaged.add(content);
  }

  String request(BucketRequest request) {
    String start = request.method().word + " " + request.name();
    return switch (request.method()) {
      case GET, DELETE -> start;
      case PUT, PUT_IF_ABSENT -> start + " = " + content(request.content());
      case REPLACE ->
          start + " = " + content(request.content()) + " if it is " + content(request.condition());
      case LIST ->
          "list "
              + quoted(request.name())
              + (request.condition().isEmpty() ? "" : " after " + request.condition());
    };
  }

  /** Returns the words to append to a request other than a list. */
  String reply(Object reply) {
    if (reply instanceof Optional<?> found) {
      return " -> " + (found.isEmpty() ? "no object" : content(String.valueOf(found.get())));
    }
    return reply instanceof Boolean ? " -> " + reply : "";
  }

  /** Returns what an event does to a request. Later words call a content that it stores damaged. */
  String event(Kind event, BucketRequest request) {
    if (event.isDamage()) {
      markDamaged(event.damage(request.content()));
      return "the bucket reports success, but "
          + switch (event) {
            case TRUNCATED -> "stores only the first half";
            case SWAPPED -> "swaps two characters";
            default -> "changes a character";
          };
    }
    return switch (event) {
      case CRASH -> "the server crashes before it sends this request";
      case LOST_REPLY -> "times out, but has taken effect";
      case DELAYED, LATE, VERY_LATE -> "times out, and is still on its way";
      case OUTAGE -> "times out, because the bucket is down until this call ends";
      default -> "times out without effect";
    };
  }

  String content(String content) {
    if (damaged.contains(content)) {
      boolean isLong = content.length() > MAX_QUOTE;
      return (isLong ? content.length() + " characters" : quoted(content)) + " (damaged)";
    }
    for (Snapshot snapshot : snapshots) {
      int from = content.length() < MIN_PART ? -1 : snapshot.state().indexOf(content);
      if (from >= 0) {
        int to = from + content.length() - 1;
        return "characters " + from + "-" + to + " of snapshot " + snapshot.index();
      }
    }
    return quoted(content);
  }

  private static String quoted(String text) {
    boolean isLong = text.length() > MAX_QUOTE;
    String shown = isLong ? text.substring(0, MAX_QUOTE / 2) + "..." : text;
    return "\""
        + shown.replace("\n", "\\n").replace("\t", "\\t").replace("\r", "\\r").replace("\0", "\\0")
        + "\"";
  }
}
