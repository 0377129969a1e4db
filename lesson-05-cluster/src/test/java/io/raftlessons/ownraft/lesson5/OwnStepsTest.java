package io.raftlessons.ownraft.lesson5;

import io.raftlessons.course.lab.OwnRaft;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Shows each step of lesson 5 as a test. Save your files, then press Run or Debug. The first
 * skipped test is your next step, and its message says what your class lacks.
 *
 * <p>Before the first run, {@code ./lab raft start} copies your Raft from lesson 4.
 */
@Tag(OwnRaft.TAG)
class OwnStepsTest {
  @TestFactory
  Stream<DynamicTest> storeIngressAndArchive() throws Exception {
    return OwnRaft.stepsOfLesson(5);
  }
}
