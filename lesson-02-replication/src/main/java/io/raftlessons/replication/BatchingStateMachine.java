package io.raftlessons.replication;

import java.util.List;

/**
 * A state machine that needs to know where a batch begins and ends, for example to make it one
 * transaction (HashiCorp's BatchingFSM). {@link StateMachine#apply} already gets batches. In
 * addition, this interface checks that the machine returns one result for each command. HashiCorp's
 * panics if the numbers differ. Its batches also contain configurations, and these contain only
 * commands.
 */
public interface BatchingStateMachine extends StateMachine {
  /**
   * Applies committed commands in order, as one batch.
   *
   * @return one result for each command, in order
   */
  List<byte[]> applyBatch(List<Command> batch);

  /**
   * {@inheritDoc}
   *
   * @throws IllegalStateException if {@link #applyBatch} does not return one result for each
   *     command. It would be unclear which result belongs to which command, so the server stops
   */
  @Override
  default List<byte[]> apply(List<Command> batch) {
    int count = batch.size(); // The machine may change the list.
    List<byte[]> results = applyBatch(batch);
    if (results.size() != count) {
      throw new IllegalStateException(
          "applyBatch gave " + results.size() + " results for " + count + " commands");
    }
    return results;
  }
}
