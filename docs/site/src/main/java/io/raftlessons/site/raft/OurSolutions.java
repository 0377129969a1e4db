package io.raftlessons.site.raft;

import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.lesson2.PlainRaft;
import io.raftlessons.emptypage.lesson5.PlainStore;

/** Our solutions of "your own Raft". The site cannot find them by reflection, as ./lab does. */
public final class OurSolutions {
  private OurSolutions() {}

  /** Returns our solution of the lesson that introduces a stage. */
  public static Implementation of(Goal goal) {
    return switch (goal.lesson()) {
      case 2 -> Implementation.of(PlainRaft::new);
      case 3 -> Implementation.of(io.raftlessons.emptypage.lesson3.PlainRaft::new);
      case 4 -> Implementation.of(io.raftlessons.emptypage.lesson4.PlainRaft::new);
      default ->
          Implementation.of(io.raftlessons.emptypage.lesson5.PlainRaft::new)
              .withStore(PlainStore::new);
    };
  }
}
