package io.raftlessons.emptypage.archive.check;

import io.raftlessons.emptypage.archive.check.ArchiveEvent.Kind;
import io.raftlessons.emptypage.archive.check.BucketRequest.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The requests of one operation as lines of a story. Similar requests in a row share a line. */
final class BucketLines {
  private final BucketWords words;
  private final List<String> lines = new ArrayList<>();
  private final List<String> deleted = new ArrayList<>();

  /** The request that the last line ends with; null if no further request may join that line. */
  private @Nullable BucketRequest open;

  /** The names that the last line has listed or deleted. */
  private final List<String> names = new ArrayList<>();

  /** How many requests the last line stands for. */
  private int count;

  /** The words for the first request of the last line. */
  private String first = "";

  BucketLines(BucketWords words) {
    this.words = words;
  }

  /** Returns the lines, with equal ones in a row as a single line. */
  List<String> toList() {
    List<String> told = new ArrayList<>();
    int times = 0;
    for (int i = 0; i < lines.size(); i++) {
      times++;
      if (i + 1 == lines.size() || !lines.get(i + 1).equals(lines.get(i))) {
        told.add(lines.get(i) + (times == 1 ? "" : " (" + times + " times)"));
        times = 0;
      }
    }
    return told;
  }

  /** Returns the words to append to a summary of the operation; "" if it has deleted nothing. */
  String deletes() {
    return deleted.isEmpty() ? "" : ", and has deleted " + BucketWords.names(deleted);
  }

  void add(String line) {
    lines.add(line);
    open = null;
  }

  void add(BucketRequest request, Object reply, @Nullable Kind event) {
    if (event != null) {
      add("! " + words.request(request) + ": " + words.event(event, request));
      return;
    }
    if (readsBack(request, reply)) {
      add(lines.remove(lines.size() - 1) + ", and get returns the same");
      return;
    }
    if (continuesLine(request)) {
      lines.remove(lines.size() - 1);
      count++;
    } else {
      names.clear();
      count = 1;
      first = words.request(request);
    }
    if (reply instanceof List<?> page) {
      page.forEach(name -> names.add(String.valueOf(name)));
      String pages = count == 1 ? "" : " in " + count + " pages";
      String rest = page.isEmpty() ? "" : " (not yet at the empty page)";
      lines.add(first + pages + " -> " + BucketWords.names(names) + rest);
    } else if (request.method() == Method.DELETE) {
      names.add(request.name());
      deleted.add(request.name());
      lines.add("delete " + BucketWords.names(names));
    } else {
      lines.add(first + words.reply(reply));
    }
    open = request;
  }

  private boolean readsBack(BucketRequest request, Object reply) {
    return open != null
        && open.hasContent()
        && open.name().equals(request.name())
        && reply.equals(Optional.of(open.content()));
  }

  private boolean continuesLine(BucketRequest request) {
    if (open == null || open.method() != request.method()) {
      return false;
    }
    return request.method() == Method.DELETE
        || (request.method() == Method.LIST
            && !names.isEmpty()
            && request.condition().equals(names.get(names.size() - 1)));
  }
}
