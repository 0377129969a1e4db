package io.raftlessons.membership;

/**
 * Why a server ignores the messages of a member.
 *
 * @param why the reason in words, for the operator
 * @param isOfOtherGroup true if the member has another group id, and false if it has another disk
 */
public record MemberRefusal(String why, boolean isOfOtherGroup) {
  static final MemberRefusal OTHER_GROUP = new MemberRefusal("it belongs to another group", true);

  static MemberRefusal ofDisk(String why) {
    return new MemberRefusal(why, false);
  }

  /** Returns the reason in words. */
  @Override
  public String toString() {
    return why;
  }
}
