package io.raftlessons.emptypage.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.storage.Storage.Stored;
import io.raftlessons.runtime.Disk;
import io.raftlessons.sim.TestDisk;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StorageFileTest {
  private static final Stored OLD = state(0, "old");
  private static final Stored MOVED = state(StorageFile.ENTRIES_PER_FILE, "moved");
  private static final Stored LATER = state(StorageFile.ENTRIES_PER_FILE, "later");

  @Test
  void spaceOfTheOldFileIsFreed() throws IOException {
    TestDisk machine = new TestDisk(1);
    run(machine.disk, state(0, "x".repeat(3_000_000)), OLD);
    int before = machine.content("raft.db").length;
    run(machine.disk, MOVED);
    assertThat(machine.content("raft.db").length).isLessThan(before);
  }

  @Test
  void powerCutDuringTheMoveLosesNoSaveAndAllowsTheNextMove() throws IOException {
    List<Stored> possible = new ArrayList<>();
    new PowerCuts("A move to a new file loses a save", 4)
        .afterEachOperation(
            disk -> run(disk, OLD),
            disk -> {
              possible.clear();
              possible.add(OLD);
              StorageFile file = new StorageFile(disk, "raft.db", PlainStorage::new);
              file.load();
              for (Stored next : List.of(MOVED, LATER)) {
                possible.add(next);
                file.save(next);
                possible.remove(0);
              }
            },
            disk -> {
              Stored last = state(2 * StorageFile.ENTRIES_PER_FILE, "last");
              assertThat(run(disk, last).orElseThrow()).isIn(possible);
              assertThat(run(disk)).contains(last);
            });
  }

  @Test
  void secondProcessCannotOpenTheOldFileDuringTheMove() throws IOException {
    Disk disk = new TestDisk(1).disk;
    List<Throwable> refusals = new ArrayList<>();
    InvocationHandler opensBeforeRename =
        (proxy, method, arguments) -> {
          if (method.getName().equals("rename")) {
            refusals.add(catchThrowable(() -> run(disk)));
          }
          return method.invoke(disk, arguments);
        };
    Class<?>[] types = {Disk.class};
    run(
        (Disk) Proxy.newProxyInstance(Disk.class.getClassLoader(), types, opensBeforeRename),
        MOVED);
    assertThat(refusals).singleElement().isInstanceOf(IOException.class);
  }

  /** Opens the file and saves the states. Returns the state that the file had at first. */
  private static Optional<Stored> run(Disk disk, Stored... states) throws IOException {
    try (StorageFile file = new StorageFile(disk, "raft.db", PlainStorage::new)) {
      Optional<Stored> first = file.load();
      List.of(states).forEach(file::save);
      return first;
    }
  }

  private static Stored state(int snapshotIndex, String command) {
    return new Stored(snapshotIndex, new Saved(1, 0, List.of(new Entry(1, command))));
  }
}
