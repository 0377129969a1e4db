package io.raftlessons.ownraft.lesson4;

import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.lab.OwnClassReport;
import io.raftlessons.course.lab.OwnRaft;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests your MySnapshotFile in the editor, as {@code ./lab snapshot-file} does. */
@Tag(OwnRaft.TAG)
class OwnSnapshotFileTest {
  @Test
  void mySnapshotFilePassesAllTests() throws Exception {
    new OwnClassReport(OwnClass.SNAPSHOT_FILE).assertPass();
  }
}
