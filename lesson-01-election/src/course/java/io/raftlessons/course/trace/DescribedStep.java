package io.raftlessons.course.trace;

import io.raftlessons.wire.Envelope;
import java.util.List;
import java.util.Set;

/**
 * A step of a server that has no {@code RaftCore}, such as a node's part in the log of a partition.
 *
 * @param input the message that the server processed, or a short text that names the input, as in
 *     {@code StepObserver}
 * @param state the server's fields after the step, in the format of {@code RaftCore.describe()}. A
 *     page draws the logs if the fields have the names of Figure 2
 * @param done what the server did, in the words of the trace
 * @param sent the messages that the step created
 * @param rules the ids of the rules that apply to the step
 */
public record DescribedStep(
    Object input, String state, List<String> done, List<Envelope> sent, Set<String> rules) {
  /** Returns the lines that say what the server writes to its disk. */
  List<String> writes() {
    return done.stream().filter(line -> line.startsWith("writes ")).toList();
  }
}
