package io.raftlessons.book;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.WalkResult;
import io.raftlessons.emptypage.lab.Variant;
import io.raftlessons.emptypage.lab.Variant.Edit;
import java.io.IOException;
import java.util.List;

/**
 * Compiles a lesson's {@code PlainRaft} with a change, in memory. That reads the source, so a test
 * that uses this class has the tag {@code slow}.
 */
final class ChangedRaft {
  private ChangedRaft() {}

  /** Replaces a piece of code, which is written without comments and line breaks. */
  static Implementation changed(int lesson, String find, String replace) throws IOException {
    return changed(lesson, List.of(new Edit(find, replace)));
  }

  static Implementation changed(int lesson, List<Edit> edits) throws IOException {
    Variant variant = new Variant(Variant.lessonOf(lesson), "Changed", 0, false, edits, "", lesson);
    return variant.load(Variant.compile(List.of(variant)));
  }

  /** Returns a variant from {@code src/test/resources/emptypage}, such as that of an experiment. */
  static Implementation variant(int lesson, String name) throws IOException {
    List<Variant> known = lesson <= 2 ? Variant.all() : Variant.of(Variant.lessonOf(lesson));
    Variant found = known.stream().filter(each -> each.name().equals(name)).findAny().orElseThrow();
    return changed(lesson, found.edits());
  }

  /**
   * Checks that the random walks of a stage break no rule of safety. A verdict would not show that,
   * because it may name a rule of progress and hide the others.
   */
  static void assertSafe(Implementation raft, Goal stage) {
    for (int walk = 0; walk < stage.walks(); walk++) {
      Rule broken = WalkResult.play(raft, stage, walk).broken();
      if (broken != null) {
        assertThat(broken.kind()).as("%s in walk %d", broken, walk).isNotEqualTo(Rule.Kind.SAFETY);
        assertThat(broken).isNotIn(Rule.NO_EXCEPTION, Rule.CALLS_RETURN, Rule.HAS_INTERFACE);
      }
    }
  }
}
