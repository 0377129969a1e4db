package io.raftlessons.membership;

import io.raftlessons.course.HarmlessFailure;

/** Checks that a change proceeds. A leader that only waits too long endangers no data. */
final class ChangeProgress {
  private ChangeProgress() {}

  /** Fails if the leader has not appended the change that belongs at this index. */
  static void expectEntry(MembershipFixture f, long index, String situation) {
    HarmlessFailure.throwIf(
        f.log.lastIndex() < index,
        situation + "\ns1 has not appended the next configuration, but should.");
  }

  /** Fails if the caller of a change has no answer. */
  static void expectAnswer(MembershipFixture f, long request) {
    HarmlessFailure.throwIf(
        f.answer(request).isEmpty(),
        "A majority has every entry of s1.\nA change still waits, but should be committed and answered.");
  }
}
