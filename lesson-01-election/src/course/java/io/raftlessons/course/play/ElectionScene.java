package io.raftlessons.course.play;

import io.raftlessons.core.Role;
import io.raftlessons.script.Situation;
import io.raftlessons.script.Situation.ServerState;
import io.raftlessons.wire.Envelope.BodyCase;
import java.util.List;

/** The first scene of lesson 1. It explains elections to a user who has not read anything. */
public final class ElectionScene {
  private static final List<String> SETUP = List.of("without-pre-vote", "cluster n1 n2 n3");

  private ElectionScene() {}

  public static Scene scene() {
    return new Scene("Who is in charge?", SETUP, STEPS, END);
  }

  private static boolean campaigns(Situation situation, String id) {
    return situation.server(id).role() == Role.CANDIDATE || situation.leader().isPresent();
  }

  private static boolean allFollowOneLeader(Situation situation) {
    return situation
        .leader()
        .filter(
            leader ->
                situation.servers().stream()
                    .allMatch(server -> server.field("leader").equals(leader.id())))
        .isPresent();
  }

  private static final List<Scene.Step> STEPS =
      List.of(
          new Scene.Step(
              """
              These three servers store copies of the same data, in case one of them fails. To keep \
              the copies equal, one server must be in charge: the **leader**. At the moment there \
              is none.

              The ring around each server is its timer. When it expires, the server tries to \
              become the leader. In this scene time is paused, so a timer waits for your click.

              At **n1**, click **Let its timer expire**.""",
              situation -> "timeout n1",
              situation -> campaigns(situation, "n1"),
              """
              n1 is a **candidate**: it wants to become the leader. It has voted for itself, and it \
              asks n2 and n3 for their votes. Its messages are still on their way.

              Each attempt to elect a leader has a number, the **term**. This is term 1."""),
          new Scene.Step(
              """
              What if two servers try at the same time? Do not deliver a message yet. At **n2**, \
              click **Let its timer expire**, too.""",
              situation -> "timeout n2",
              situation -> campaigns(situation, "n2"),
              """
              n2 is a candidate, too, and has voted for itself. Each server has only **one vote in \
              each term**. So n1 and n2 cannot vote for each other, and n3 decides."""),
          new Scene.Step(
              """
              n3 votes for the candidate whose request arrives first. You decide which one that \
              is: at **n3**, click **Deliver** at one of the two requests.""",
              situation ->
                  situation
                      .message("n1", "n3", BodyCase.REQUEST_VOTE)
                      .map(request -> "deliver " + request.place())
                      .orElseGet(() -> ElectionHints.towardsLeader(situation)),
              situation ->
                  situation.server("n3").field("votedFor").matches("n[12]")
                      || situation.leader().isPresent(),
              """
              n3 has voted, and its answer is on its way. If the other request arrives later, n3 \
              refuses it."""),
          new Scene.Step(
              "Find the message **Yes, you have my vote**, and click **Deliver**.",
              ElectionHints::towardsLeader,
              situation -> situation.leader().isPresent(),
              """
              The candidate has two of three votes: its own, and that of n3. That is a \
              **majority**, which means more than half. So it is the **leader** of term 1.

              The other candidate cannot win this term any more. It would need two votes as well, \
              but only its own is left."""),
          new Scene.Step(
              """
              The leader tells the others immediately. Click **Deliver all** to deliver everything \
              that is on its way.""",
              ElectionHints::towardsFollowing,
              ElectionScene::allFollowOneLeader,
              """
              The other servers are **followers** of this leader. The second candidate has given up.

              The leader repeats the message *I am the leader* several times per second. This is \
              its **heartbeat**. Each heartbeat restarts the timers of the followers, so they do \
              not expire as long as the leader works."""),
          new Scene.Step(
              "What happens if the leader fails? At the leader, click **Crash**.",
              situation ->
                  situation
                      .leader()
                      .map(leader -> "crash " + leader.id())
                      .orElseGet(() -> ElectionHints.towardsLeader(situation)),
              situation ->
                  situation.leader().isEmpty()
                      && situation.servers().stream().anyMatch(ServerState::down),
              """
              The followers do not notice the crash itself. But they receive no more heartbeats, \
              so nothing restarts their timers. Soon, one of them expires."""),
          new Scene.Step(
              """
              Elect a new leader. You have seen all the steps: let the timer of a follower expire, \
              deliver its request to the other one, and deliver the answer.""",
              ElectionHints::towardsLeader,
              situation -> situation.leader().isPresent(),
              """
              There is a new leader, in a new term. Two servers are still a majority of three, so \
              the group continues without the crashed server. With two crashed servers it would \
              have to wait."""),
          new Scene.Step(
              """
              The old leader is repaired. Click **Restart** at this server. Then click **Deliver \
              all**. If it still does not know the new leader, click **Send heartbeats** and \
              **Deliver all** again.""",
              situation -> {
                String restart = ElectionHints.restart(situation);
                return restart.isEmpty() ? ElectionHints.towardsFollowing(situation) : restart;
              },
              ElectionScene::allFollowOneLeader,
              """
              The old leader has learned that there is a newer term. It does not insist on its \
              old role, and follows the new leader."""));

  private static final String END =
      """
      That is how the servers of **Raft** agree on a leader: a term has at most one leader, \
      because a leader needs a majority, and each server has one vote in each term.

      Can you break this rule? Click **Free play** and try: lose messages, cut links, crash \
      servers. You can always go back with **Undo**.""";
}
