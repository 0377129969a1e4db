package io.raftlessons.cluster.log.script;

import io.raftlessons.core.Role;
import io.raftlessons.course.play.Scene;
import io.raftlessons.script.Situation;
import java.util.List;

/** The scenes of lesson 5. They show how another server becomes the leader of a partition. */
final class PartitionScenes {
  private static final String DELIVER = "deliver all";
  private static final List<String> SETUP =
      List.of("cluster a b c", "lead a", "append a x", DELIVER);

  private PartitionScenes() {}

  /** Returns the scene in which a leader is cut off while it writes. */
  static Scene isolatedLeader() {
    return new Scene("What stops an old leader?", SETUP, ISOLATED_LEADER, ISOLATED_LEADER_END);
  }

  /** Returns the scene in which a server fails after it has sealed a segment. */
  static Scene sealedSegment() {
    List<String> setup = List.of(SETUP.get(0), SETUP.get(1), SETUP.get(2), DELIVER, "crash a");
    return new Scene("What if a server fails halfway?", setup, SEALED_SEGMENT, SEALED_SEGMENT_END);
  }

  private static boolean leadsOrOpens(Situation situation, String id) {
    return situation.server(id).role() != Role.FOLLOWER;
  }

  private static boolean hasSealed(Situation situation, String id) {
    return situation.server(id).field("seg1").endsWith(",sealed");
  }

  /** Returns the command that delivers all messages, or another one if none is in flight. */
  private static String deliverOr(Situation situation, String command) {
    return situation.messages().isEmpty() ? command : DELIVER;
  }

  private static final List<Scene.Step> ISOLATED_LEADER =
      List.of(
          new Scene.Step(
              """
              a leads this partition. It writes the segment **seg1**, which has copies on a, b and c. \
              A record is committed when two copies have it.

              Cut the leader off: at **a**, click **Cut off from all**.""",
              situation -> "cut a <> *",
              situation -> !situation.cuts().isEmpty(),
              "a does not notice this yet."),
          new Scene.Step(
              "A client writes: at **a**, click **Append record x1**.",
              situation -> "append a x1",
              situation -> situation.server("a").field("seg1").equals("1..2"),
              """
              x1 is record 2 of seg1, but only on the disk of a. The client has to wait for a second \
              copy."""),
          new Scene.Step(
              "b hears no leader. At **b**, click **Let its timer expire**.",
              situation -> "timeout b",
              situation -> leadsOrOpens(situation, "b"),
              """
              b wants to lead with a segment of its own, **seg2**. First it asks Raft which segments \
              there are."""),
          new Scene.Step(
              """
              Click **Deliver all**, and read at c and b what happens. Then b waits for an answer of \
              a. Let the timer of **b** expire, and click **Deliver all** again.""",
              situation -> deliverOr(situation, "timeout b"),
              situation -> situation.server("b").leads(),
              """
              b and c have **sealed** their copies of seg1: they accept no more records. a needs two \
              open copies, and has only its own.

              Then b has stored seg2 on two disks, and Raft has put it into the list of segments, the \
              **chain**. So b leads."""),
          new Scene.Step(
              "Another client writes to the new leader: at **b**, click **Append record x2**.",
              situation -> "append b x2",
              situation -> situation.server("b").field("seg2").equals("1..2"),
              "x2 is record 2, too. Which one counts?"),
          new Scene.Step(
              """
              Repair the network: click **Repair all links**. Then deliver all messages. If a still \
              does not follow b, let **b** send heartbeats, and deliver them.""",
              situation ->
                  situation.cuts().isEmpty() ? deliverOr(situation, "heartbeat b") : "heal",
              situation ->
                  situation.server("a").field("leader").equals("b")
                      && !leadsOrOpens(situation, "a")
                      && situation.server("b").field("commitIndex").equals("2"),
              """
              a has told its client that x1 may be lost, and has deleted its copy of seg1. Record 2 is \
              x2."""));

  private static final String ISOLATED_LEADER_END =
      """
      An old leader can commit nothing more, because too many copies of its segment are **sealed**. \
      The chain says which segments count, so no server has to compare logs.

      Click **Free play** to try it in another order.""";

  private static final List<Scene.Step> SEALED_SEGMENT =
      List.of(
          new Scene.Step(
              """
              a has led with the segment **seg1**, and has crashed. At **b**, click **Let its timer \
              expire**.""",
              situation -> "timeout b",
              situation -> leadsOrOpens(situation, "b"),
              "b wants to lead with the segment **seg2**."),
          new Scene.Step(
              """
              Deliver the messages of b, c and raft one by one, until b and c have **sealed** their \
              copies of seg1.""",
              PartitionScenes::nextOfSealing,
              situation -> hasSealed(situation, "b") && hasSealed(situation, "c"),
              "No server can write to seg1 any more, and there is no other segment yet."),
          new Scene.Step(
              "This is a bad moment to fail. At **b**, click **Crash**.",
              situation -> "crash b",
              situation -> situation.server("b").down(),
              "c knows that b wanted to lead. Should c wait until b has finished?"),
          new Scene.Step(
              "Click **Restart** at **b**. Then let the timer of **c** expire.",
              situation -> situation.server("b").down() ? "restart b" : "timeout c",
              situation -> leadsOrOpens(situation, "c"),
              "c does not wait. It begins from the start, with the segment **seg3**."),
          new Scene.Step(
              """
              Click **Deliver all**. If c does not lead then, let its timer expire, and deliver all \
              messages again.""",
              situation -> deliverOr(situation, "timeout c"),
              situation -> situation.server("c").leads(),
              "c leads. It did not matter that the copies were already sealed."));

  private static final String SEALED_SEGMENT_END =
      """
      **No server ever waits for another one to finish.** Each one can do the whole work again.

      The database Restate once had servers that waited, and its partitions could stop for ever.""";

  /** Returns the command that delivers the next message between running servers. */
  private static String nextOfSealing(Situation situation) {
    return situation.messages().stream()
        .filter(message -> !message.message().getTo().equals("a"))
        .map(message -> "deliver " + message.place())
        .findFirst()
        .orElse("");
  }
}
