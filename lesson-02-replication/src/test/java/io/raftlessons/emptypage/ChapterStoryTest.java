package io.raftlessons.emptypage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.RaftServer.Factory;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Rule;
import io.raftlessons.emptypage.check.Story;
import org.junit.jupiter.api.Test;

/** Prints the story that chapter 2.9 shows, and checks what the chapter says about it. */
class ChapterStoryTest {
  @Test
  void serverThatForgetsItsVoteVotesTwice() {
    Factory forgetsItsVote =
        (me, servers, saved, outside) -> {
          Saved withoutVote = new Saved(saved.currentTerm(), RaftServer.NOBODY, saved.log());
          return new PlainRaft(me, servers, withoutVote, outside);
        };
    Story story = Checker.check(forgetsItsVote, Goal.CRASHES).story().orElseThrow();
    story.lines().forEach(System.out::println);
    assertThat(story.rule()).isEqualTo(Rule.ONE_VOTE_PER_TERM);
    assertThat(story.moves()).hasSize(5).element(2).asString().startsWith("s0: crashes");
  }
}
