package io.raftlessons.replication;

import static io.raftlessons.replication.TestEntries.entries;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.StepObserver;
import io.raftlessons.wire.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests a running server whose log store returns a wrong list, or a list that it still uses. */
class LogReadsTest {
  /** Limits with which the server must read its log from the store in order to apply it. */
  private static final ReplicationConfig NO_CACHE =
      new ReplicationConfig(100, 1, 100, 100, 100, 1, 100);

  /** Gets the right result of a read, and returns the result of the store. */
  private UnaryOperator<List<Entry>> mistake = read -> read;

  /** Ends a server that would read forever. */
  private int readsLeft = 1_000;

  private NodeFixture start() throws IOException {
    InmemLogStore store =
        new InmemLogStore() {
          @Override
          public List<Entry> read(long from, long maxBytes) throws IOException {
            assertThat(readsLeft--).isPositive();
            return mistake.apply(super.read(from, maxBytes));
          }
        };
    store.write(1, entries(1, 5, 1));
    return new NodeFixture(1, NO_CACHE, StepObserver.NONE, 1, store);
  }

  private static Throwable failureAfterElection(NodeFixture server) {
    for (int millis = 0; millis < 10_000 && server.node.failure().isEmpty(); millis++) {
      server.host.advance(1);
      server.host.settle();
    }
    return server.node.failure().orElseThrow();
  }

  @Test
  void emptyListStopsTheServer() throws IOException {
    NodeFixture server = start();
    mistake = read -> List.of();
    assertThat(failureAfterElection(server)).hasMessageContaining("no entry from read(1, ");
  }

  @Test
  void listThatBeginsWithAnotherEntryStopsTheServer() throws IOException {
    NodeFixture server = start();
    mistake = read -> entries(2, 2, 1);
    assertThat(failureAfterElection(server)).hasMessageContaining("entry 2 first from read(1, ");
  }

  @Test
  void storeMayChangeAListThatItHasReturned() throws IOException {
    NodeFixture server = start();
    mistake =
        read -> {
          List<Entry> all = new ArrayList<>(read);
          server.host.loop("raft").execute(all::clear); // before the server uses the result
          return all.subList(0, read.size());
        };
    server.lead().host.settle();
    assertThat(server.machine.applied).hasSize(5);
  }
}
