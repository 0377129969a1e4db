package io.raftlessons.course.play;

import io.raftlessons.course.trace.MessageText;
import io.raftlessons.script.Commands;
import io.raftlessons.script.Server;
import io.raftlessons.script.Wording;
import io.raftlessons.sim.Check;
import io.raftlessons.sim.ElectionChecks;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.wire.Envelope;
import java.util.List;

/**
 * The servers, scenes and buttons that a lesson contributes to {@code ./lab play}. The command
 * finds the implementation with {@link java.util.ServiceLoader}, so the lesson names its public
 * class in the file {@code
 * src/course/resources/META-INF/services/io.raftlessons.course.play.LessonPlay}.
 */
public interface LessonPlay {
  /** Returns the name of the lesson's directory. */
  String lesson();

  /**
   * Creates the factory for the servers of one play. The command plays all commands from the
   * beginning after each click, so two factories must not share any state.
   */
  Server.Factory servers();

  /** Returns the commands that the user can give, which are those of the lesson's scripts. */
  Commands commands();

  Wording wording();

  /** Returns the meaning of a message, as its sender would say it. */
  default String words(Envelope message) {
    return MessageWords.of(message);
  }

  /** Returns the technical name of a message. */
  default String label(Envelope message) {
    return MessageText.label(message);
  }

  /**
   * Creates the checks for the servers of one play, in addition to those that the servers make
   * themselves. A check throws a {@link io.raftlessons.sim.Violation} if a step breaks a rule.
   */
  default List<Check> checks() {
    return List.of(new ElectionChecks(new ReachCounters()));
  }

  /** Returns whether {@link io.raftlessons.script.ClientChecks} can read this lesson's traces. */
  default boolean checksClients() {
    return false;
  }

  /** Returns whether the trace has the answer to each request that a server has completed. */
  default boolean answersRequests() {
    return true;
  }

  /** Returns the commands with which a play without a scene begins, such as {@code cluster a b}. */
  List<String> opening();

  /** Returns the guided scenes. The command without arguments starts the first one. */
  List<Scene> scenes();

  /** Returns what the user can try in a play without a scene, in the format of a scene's texts. */
  default String ideas() {
    return """
        While time is paused, a message waits until you deliver or lose it, and a timer expires \
        only when you click. **Let time run** shows how the servers go on by themselves.

        If a step breaks a rule of Raft, the page names the rule. **Undo** goes back, and from \
        there you can continue in another way.""";
  }

  /** Returns the buttons of this lesson, in addition to those for timers, crashes and links. */
  default List<Request> requests() {
    return List.of();
  }
}
