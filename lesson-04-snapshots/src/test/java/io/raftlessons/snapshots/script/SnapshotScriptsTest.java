package io.raftlessons.snapshots.script;

import io.raftlessons.script.Commands;
import io.raftlessons.script.ScriptSuite;
import io.raftlessons.script.Server;
import io.raftlessons.script.Wording;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The scripts of lesson 4, which the pages of the exercises show. They earn no points. */
public class SnapshotScriptsTest extends ScriptSuite {
  @Override
  public String lesson() {
    return "lesson-04-snapshots";
  }

  @Override
  protected Server.Factory servers() {
    return SnapshotServer.factory();
  }

  @Override
  protected Commands commands() {
    return SnapshotCommands.all();
  }

  @Override
  protected Wording wording() {
    return new SnapshotWording();
  }

  @Test
  void compaction() throws IOException {
    replay("compaction");
  }

  @Test
  void firstChunk() throws IOException {
    replay("first-chunk");
  }

  @Test
  void repeatedChunk() throws IOException {
    replay("repeated-chunk");
  }

  @Test
  void snapshotConflict() throws IOException {
    replay("snapshot-conflict");
  }
}
