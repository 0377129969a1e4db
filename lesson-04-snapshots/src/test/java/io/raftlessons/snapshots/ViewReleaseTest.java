package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.course.Bugs;
import io.raftlessons.course.Rule;
import io.raftlessons.replication.ReleasableSnapshot;
import io.raftlessons.replication.StateMachine;
import io.raftlessons.runtime.InmemTransport;
import io.raftlessons.runtime.RealHost;
import io.raftlessons.runtime.ThreadEventLoop;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ViewReleaseTest {
  private final List<String> calls = new CopyOnWriteArrayList<>();

  private List<String> callsOfTheStart = List.of();

  /** The name of the method of the view or the store that throws; "" for none. */
  private String failing = "";

  private record Machine(Supplier<Snapshot> views) implements StateMachine {
    @Override
    public List<byte[]> apply(List<Command> batch) {
      return batch.stream().map(Command::data).toList();
    }

    @Override
    public Snapshot snapshot() {
      return views.get();
    }

    @Override
    public void restore(InputStream snapshot) {}
  }

  /** A view whose method {@code release} has nothing to do with the server. */
  private class PlainView implements StateMachine.Snapshot {
    @Override
    public void writeTo(OutputStream out) throws IOException {
      calls.add("writeTo");
      try (out) {
        out.write(1);
        failIfChosen("writeTo");
      }
    }

    public void release() throws IOException {
      calls.add("release");
      failIfChosen("release");
    }
  }

  private final class View extends PlainView implements ReleasableSnapshot {}

  private void failIfChosen(String method) throws IOException {
    if (method.equals(failing)) {
      throw new IOException(method + " fails");
    }
  }

  private ManualCluster serverWith(Supplier<StateMachine.Snapshot> views) throws IOException {
    ManualCluster group = ManualCluster.running(1);
    ManualCluster.Stores stores = group.stores("s1");
    stores.snapshots = new ThrowingStore(stores.snapshots, this::failIfChosen);
    group.start("s1", new Machine(views));
    callsOfTheStart = List.copyOf(calls);
    calls.clear();
    group.run(1_000);
    return group;
  }

  @ParameterizedTest
  @CsvSource({
    "nothing, true, writeTo release",
    "create, false, release",
    "writeTo, false, writeTo release",
    "publish, false, writeTo release",
    "release, true, writeTo release"
  })
  void viewIsReleasedOnceWhicheverMethodFails(String method, boolean succeeds, String expected)
      throws IOException {
    ManualCluster group = serverWith(View::new);
    failing = method;
    var succeeded = group.leader().snapshot().handle((meta, failure) -> failure == null);
    assertThat(group.await(succeeded)).isEqualTo(succeeds);
    group.write(1, 1);
    group.await(group.leader().shutdown());
    assertThat(calls).containsExactly(expected.split(" "));
  }

  @Test
  void viewThatTheStartTriesIsReleased() throws IOException {
    serverWith(View::new);
    assertThat(callsOfTheStart).containsExactly("writeTo", "release");
  }

  @Test
  void plainViewMayCloseItsStreamAndIsNotReleased() throws IOException {
    ManualCluster group = serverWith(PlainView::new);
    assertThat(group.await(group.leader().snapshot()).getSize()).isEqualTo(1);
    assertThat(calls).containsExactly("writeTo");
  }

  @Rule("UN-44")
  @Bugs("S09-release")
  @Test
  void viewIsReleasedIfSnapshotLoopIsClosedBeforeItsWrite() throws IOException {
    ManualCluster.Stores stores = new ManualCluster.Stores();
    try (RealHost host = new RealHost("s1", new InmemTransport("s1"))) {
      ThreadEventLoop writer = (ThreadEventLoop) host.loop("snapshot");
      Machine machine =
          new Machine(
              () -> {
                if (host.loop("apply").inLoop()) { // The start tries a view on its own thread.
                  writer.close();
                  calls.clear();
                }
                return new View();
              });
      var setup = Raft.Setup.reference(RaftConfig.defaults("s1"), SnapshotConfig.defaults());
      Raft raft = Raft.create(setup, machine, stores.log, stores.stable, stores.snapshots, host);
      await().until(raft.snapshot()::isCompletedExceptionally);
    }
    assertThat(calls).containsExactly("release");
  }
}
