package io.raftlessons.replication.history;

import io.raftlessons.replication.history.Operation.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks whether a history is linearizable (Herlihy and Wing, 1990). A history is linearizable if a
 * single machine could have given the same answers, carrying out each operation at one moment
 * between its call and its return. A history of many keys is linearizable if the history of each
 * key is (locality theorem), so each key is checked separately.
 */
public final class Linearizability {
  private Linearizability() {}

  /**
   * Checks a history.
   *
   * @param history the operations in any order. Failed ones are ignored. One of unknown outcome may
   *     have taken effect at any time after its call, or never
   * @param budget limits the work for all keys together
   */
  public static <S> Verdict check(List<Operation> history, Model<S> model, Budget budget) {
    Map<String, List<Operation>> byKey = new TreeMap<>();
    for (Operation operation : history) {
      if (operation.status() != Status.FAIL) {
        byKey.computeIfAbsent(operation.key(), key -> new ArrayList<>()).add(operation);
      }
    }
    for (Map.Entry<String, List<Operation>> key : byKey.entrySet()) {
      Verdict verdict = new Search<>(key.getKey(), key.getValue(), model, budget).run();
      if (!verdict.isOk()) {
        return verdict;
      }
    }
    return Verdict.OK;
  }
}
