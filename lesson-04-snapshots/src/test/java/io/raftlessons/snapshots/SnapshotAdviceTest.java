package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.replication.FrozenSnapshot;
import io.raftlessons.replication.MachineGuard;
import io.raftlessons.replication.StateMachine.Snapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

/** Runs the views that docs/embed/library.md shows. */
class SnapshotAdviceTest {
  private static Snapshot compressed(List<String> names) {
    return out -> {
      try (var data = new DataOutputStream(new GZIPOutputStream(out))) {
        data.writeInt(names.size());
        for (String name : names) {
          data.writeUTF(name);
        }
      }
    };
  }

  private static Snapshot frozen(List<String> names) {
    List<String> copy = List.copyOf(names);
    return Snapshot.frozen(compressed(copy));
  }

  private static List<String> restored(Snapshot view) throws IOException {
    ByteArrayOutputStream stored = new ByteArrayOutputStream();
    MachineGuard.write(view, stored, () -> false);
    InputStream content = new ByteArrayInputStream(stored.toByteArray());
    DataInputStream in = new DataInputStream(new GZIPInputStream(content));
    List<String> names = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      names.add(in.readUTF());
    }
    return names;
  }

  @Test
  void compressedViewIsStoredWhole() throws IOException {
    assertThat(restored(compressed(List.of("Ada", "Bob")))).containsExactly("Ada", "Bob");
  }

  @Test
  void frozenViewLacksLaterChanges() throws IOException {
    List<String> names = new ArrayList<>(List.of("Ada"));
    Snapshot view = frozen(names);
    names.add("Bob");
    assertThat(view).isInstanceOf(FrozenSnapshot.class);
    assertThat(restored(view)).containsExactly("Ada");
  }
}
