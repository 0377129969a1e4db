package io.raftlessons.ownraft.lesson1;

import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.lab.OwnClassReport;
import io.raftlessons.course.lab.OwnRaft;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Shows each step of lesson 1 as a test. Save your files, then press Run or Debug. The first
 * skipped test is your next step, and its message says what your class lacks.
 *
 * <p>The first run builds the checker with Maven, which takes a minute or two.
 */
@Tag(OwnRaft.TAG)
class OwnStepsTest {
  @TestFactory
  Stream<DynamicTest> raft() throws Exception {
    return OwnRaft.stepsOfLesson(1);
  }

  @TestFactory
  List<DynamicTest> network() throws Exception {
    return new OwnClassReport(OwnClass.NETWORK).editorTests();
  }
}
