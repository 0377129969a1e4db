package io.raftlessons.cluster.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import java.util.List;
import java.util.Optional;

/** The members of the cluster as the leader sees them: the answer to {@code GET /members}. */
public record MemberList(String leader, long term, long configurationIndex, List<Member> members) {
  /**
   * A member and its progress.
   *
   * @param suffrage {@code voter} or {@code nonvoter}
   * @param matchIndex the last entry that the leader knows to be in the member's log
   * @param lag how many entries of the leader's log the member does not have yet
   * @param recordLag how many records of the partitions the member lacks that another member has
   *     applied; empty if the member does not answer
   */
  public record Member(
      String name,
      String address,
      String suffrage,
      long matchIndex,
      long lag,
      long lastContactMs,
      @JsonInclude(Include.NON_ABSENT) Optional<Long> recordLag) {}
}
