package io.raftlessons.ownraft.lesson2;

import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.lab.OwnClassReport;
import io.raftlessons.course.lab.OwnRaft;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Shows each step of lesson 2 as a test. Save your files, then press Run or Debug. The first
 * skipped test is your next step, and its message says what your class lacks.
 *
 * <p>Before the first run, {@code ./lab raft start} copies your Raft from lesson 1.
 */
@Tag(OwnRaft.TAG)
class OwnStepsTest {
  @TestFactory
  Stream<DynamicTest> raft() throws Exception {
    return OwnRaft.stepsOfLesson(2);
  }

  @TestFactory
  List<DynamicTest> storage() throws Exception {
    return new OwnClassReport(OwnClass.STORAGE).editorTests();
  }
}
