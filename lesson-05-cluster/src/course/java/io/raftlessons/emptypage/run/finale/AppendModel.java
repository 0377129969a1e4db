package io.raftlessons.emptypage.run.finale;

import io.raftlessons.replication.history.Model;
import io.raftlessons.replication.history.Operation;
import io.raftlessons.replication.history.Operation.Kind;
import io.raftlessons.replication.history.Operation.Status;
import org.jspecify.annotations.Nullable;

/** Describes a key of lesson 5's store. A read or an append is answered with the value after it. */
final class AppendModel implements Model<String> {
  @Override
  public String initial() {
    return "";
  }

  @Override
  public @Nullable String step(String state, Operation operation) {
    String next = state + operation.value();
    return operation.status() != Status.OK || operation.output().equals(next) ? next : null;
  }

  @Override
  public boolean changesNothing(Operation answered) {
    return answered.kind() == Kind.GET;
  }

  @Override
  public boolean onlyGrows(Operation operation) {
    return true;
  }

  @Override
  public boolean mayPrecede(String state, Operation answered) {
    return answered.output().startsWith(state);
  }
}
