package io.raftlessons.book;

import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.Variant;
import io.raftlessons.emptypage.lab.Variant.Edit;
import java.io.IOException;
import java.util.List;

/** Compiles our ingress or our archive with a change, as {@link ChangedRaft} does for a Raft. */
final class ChangedSolution {
  private ChangedSolution() {}

  static Implementation with(RaftLesson lesson, Edit... edits) throws IOException {
    return load(new Variant(lesson, "Changed", 0, false, List.of(edits)));
  }

  static Implementation named(RaftLesson lesson, String name) throws IOException {
    return load(
        Variant.of(lesson).stream()
            .filter(each -> each.name().equals(name))
            .findAny()
            .orElseThrow());
  }

  private static Implementation load(Variant changed) throws IOException {
    return changed.load(Variant.compile(List.of(changed)));
  }
}
