package io.raftlessons.membership.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.replication.script.ReplicationScriptSuite;
import io.raftlessons.script.Script;
import io.raftlessons.script.Server;
import io.raftlessons.script.Wording;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Runs the scripts of lesson 2 on the servers of this lesson. The configuration does not change.
 */
class ReplicationScriptsTest extends ReplicationScriptSuite {
  private static final String HUNG_DISK = "hung-disk.script";

  @Override
  protected Server.Factory servers() {
    return MembershipServer.renumbered();
  }

  @Override
  protected Wording wording() {
    return new ShiftedIndexWording(new MembershipWording());
  }

  @Override
  protected boolean hasOtherTraces(String file) {
    return file.equals(HUNG_DISK);
  }

  /** A leader of this lesson also names a successor when it steps down. */
  @Test
  @Override
  protected void hungDisk() throws IOException {
    String text =
        Files.readString(root().resolve(lesson()).resolve("src/test/scripts/" + HUNG_DISK));
    List<List<String>> traces = play(Script.parse(HUNG_DISK, text));
    assertThat(traces.get(traces.size() - 1))
        .contains("  its disk hangs", "  role=FOLLOWER leader=-", "  > s2  TimeoutNow term=1");
  }
}
