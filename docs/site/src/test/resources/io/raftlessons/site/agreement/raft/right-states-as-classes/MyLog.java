package io.raftlessons.emptypage;

import io.raftlessons.emptypage.RaftServer.Entry;
import java.util.ArrayList;
import java.util.List;

/** The entries of a server, which are numbered from 1. */
final class MyLog {
  private final List<Entry> entries;

  MyLog(List<Entry> saved) {
    entries = new ArrayList<>(saved);
  }

  int last() {
    return entries.size();
  }

  Entry at(int index) {
    return entries.get(index - 1);
  }

  int termAt(int index) {
    return index == 0 ? 0 : at(index).term();
  }

  List<Entry> after(int index) {
    return entries.subList(index, last());
  }

  void store(int prev, Entry... more) {
    int index = prev;
    for (Entry entry : more) {
      if (++index <= last() && termAt(index) != entry.term()) {
        after(index - 1).clear();
      }
      if (index > last()) {
        entries.add(entry);
      }
    }
  }
}
