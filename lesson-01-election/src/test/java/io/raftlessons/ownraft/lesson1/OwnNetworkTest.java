package io.raftlessons.ownraft.lesson1;

import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.lab.OwnClassReport;
import io.raftlessons.course.lab.OwnRaft;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs NetworkTest and your MyNetworkTest on your saved MyNetwork, like {@code ./lab network}. */
@Tag(OwnRaft.TAG)
class OwnNetworkTest {
  @Test
  void myNetworkPassesAllTests() throws IOException {
    new OwnClassReport(OwnClass.NETWORK).assertPass();
  }
}
