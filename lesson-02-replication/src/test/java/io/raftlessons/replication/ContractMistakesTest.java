package io.raftlessons.replication;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.runtime.StableStore;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.HardState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests that the contracts fail stores with the usual mistakes, and pass a right store. */
class ContractMistakesTest {
  /** Returns the contract of a store that changes the result of each read. */
  private static LogStoreContract reading(UnaryOperator<List<Entry>> mistake) {
    return () ->
        new InmemLogStore() {
          @Override
          public List<Entry> read(long from, long maxBytes) throws IOException {
            return mistake.apply(super.read(from, maxBytes));
          }
        };
  }

  private static LogStoreContract changing(UnaryOperator<Entry.Builder> mistake) {
    return reading(read -> read.stream().map(e -> mistake.apply(e.toBuilder()).build()).toList());
  }

  @Test
  void reusedListFails() {
    List<Entry> reused = new ArrayList<>();
    LogStoreContract contract =
        reading(
            read -> {
              reused.clear();
              reused.addAll(read);
              return reused;
            });
    assertThatThrownBy(contract::laterCallsDoNotChangeAListThatReadHasReturned)
        .isInstanceOf(AssertionError.class);
  }

  @Test
  void termOf32BitsFails() {
    LogStoreContract contract = changing(entry -> entry.setTerm((int) entry.getTerm()));
    assertThatThrownBy(contract::indexTermAndTimeHave64Bits).isInstanceOf(AssertionError.class);
  }

  @Test
  void columnOf64KilobytesFails() {
    LogStoreContract contract =
        changing(e -> e.setData(e.getData().substring(0, Math.min(e.getData().size(), 65_535))));
    assertThatThrownBy(contract::storeKeepsTheLargestEntryThatAServerWrites)
        .isInstanceOf(AssertionError.class);
  }

  private static final class RollingBackStore extends InmemLogStore {
    private List<Entry> synced = List.of();

    @Override
    public void sync() {
      assertThatCode(() -> synced = TestEntries.all(this)).doesNotThrowAnyException();
    }

    @Override
    public void close() {
      deletePrefix(Long.MAX_VALUE - 1);
      if (!synced.isEmpty()) {
        write(synced.get(0).getIndex(), synced);
      }
    }
  }

  @Test
  void storeThatRollsBackWhenItIsClosedPasses() {
    LogStoreContract contract =
        new LogStoreContract() {
          @Override
          public LogStore create() {
            return new RollingBackStore();
          }

          @Override
          public LogStore between(LogStore store, Random random) throws IOException {
            store.close();
            return store;
          }
        };
    assertThatCode(() -> contract.storeBehavesLikeAList(1)).doesNotThrowAnyException();
  }

  private static final class TermAndVoteStore implements StableStore {
    private final HardState.Builder columns = HardState.newBuilder();

    @Override
    public HardState load() {
      return columns.build();
    }

    @Override
    public void save(HardState state) {
      columns.setCurrentTerm(state.getCurrentTerm()).setVotedFor(state.getVotedFor());
    }

    @Override
    public void close() {}
  }

  @Test
  void stableStoreWithOnlyTermAndVoteFails() {
    StableStoreContract contract = TermAndVoteStore::new;
    assertThatThrownBy(contract::everyFieldKeepsALargeValue).hasMessageContaining("storage");
  }
}
