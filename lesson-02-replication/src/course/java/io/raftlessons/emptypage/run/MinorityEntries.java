package io.raftlessons.emptypage.run;

import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.check.Entries;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Describes what becomes of the commands that a leader accepts while it is cut off. This class sees
 * only proposals and applied entries, so it works with a Raft that saves nothing yet.
 */
final class MinorityEntries {
  private static final int MAX_ENTRIES = 10;
  private static final int MAX_COMMAND_CHARS = 60;

  /** The entries that were proposed during a cut, and are neither applied nor replaced. */
  private final Set<Entry> open = new LinkedHashSet<>();

  private final List<String> sentences = new ArrayList<>();
  private boolean cutOff;

  void setCutOff(boolean cutOff) {
    this.cutOff = cutOff;
  }

  void proposed(Entry entry) {
    if (cutOff && open.size() < MAX_ENTRIES && open.add(entry)) {
      sentences.add("accepts " + describe(entry) + " for its log, but reaches no follower");
    }
  }

  void applied(int index, Entry entry) {
    if (open.remove(entry)) {
      sentences.add(
          "applies "
              + describe(entry)
              + (cutOff
                  ? " without a majority. Run ./lab raft to find the mistake"
                  : " after all"));
    }
    for (Entry own : List.copyOf(open)) {
      // Terms never fall within a log, so no entry of an older term can follow the applied one.
      if (own.term() < entry.term()) {
        open.remove(own);
        sentences.add(
            "has replaced %s: entry %s is %s".formatted(describe(own), index, describe(entry)));
      }
    }
  }

  /** Forgets the open entries, because a snapshot does not show whether it includes them. */
  void restored() {
    open.clear();
  }

  /** Returns the new sentences, each without its subject, which is the name of the server. */
  List<String> takeSentences() {
    List<String> taken = List.copyOf(sentences);
    sentences.clear();
    return taken;
  }

  static String describe(Entry entry) {
    String command = Entries.command(entry);
    String readable = Finale.find().map(finale -> finale.describe(command)).orElse(command);
    String withoutId = readable.replaceFirst("^\\p{XDigit}+-\\p{XDigit}+ ", "");
    String line = withoutId.replaceAll("\\p{Cc}", " ").strip();
    String shown =
        line.length() > MAX_COMMAND_CHARS ? line.substring(0, MAX_COMMAND_CHARS) + "..." : line;
    return (shown.isEmpty() ? "a no-op" : '"' + shown + '"') + " of term " + entry.term();
  }
}
