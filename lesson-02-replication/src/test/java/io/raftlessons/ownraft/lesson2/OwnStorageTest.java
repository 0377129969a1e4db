package io.raftlessons.ownraft.lesson2;

import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.lab.OwnClassReport;
import io.raftlessons.course.lab.OwnRaft;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests your MyStorage in the editor, as {@code ./lab storage} does. */
@Tag(OwnRaft.TAG)
class OwnStorageTest {
  @Test
  void myStoragePassesAllTests() throws Exception {
    new OwnClassReport(OwnClass.STORAGE).assertPass();
  }
}
