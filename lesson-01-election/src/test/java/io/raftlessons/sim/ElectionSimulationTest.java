package io.raftlessons.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Bugs;
import io.raftlessons.course.Exercise;
import io.raftlessons.course.Points;
import io.raftlessons.course.Rule;
import io.raftlessons.course.Section;
import io.raftlessons.course.StudentImplementation;
import io.raftlessons.election.ElectionParts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;

/** Simulates lesson 1 with faults. */
public class ElectionSimulationTest extends SimulationSuite {
  @Override
  protected Scenario scenario() {
    return new ElectionScenario(ElectionParts.ELECTION);
  }

  @Points(value = 30, section = Section.SIMULATION)
  @Exercise({"1.8", "1.1", "1.2", "1.3", "1.4", "1.5", "1.6", "1.7"})
  @Rule("CAN-2")
  @Bugs({"E10", "B23"})
  @Test
  void gradedSeeds(TestReporter reporter) {
    grade(reporter, 300);
  }

  /**
   * With this seed a pause ends just before the calm period. The election that it causes must not
   * count as unstable.
   */
  @Test
  void electionCausedByAnEarlierPauseIsNotAFailure() {
    runPinnedSeed(1_008_493, "leader replaced after the last fault had ended");
  }

  @Test
  void seedGivesTheSameRunInAnotherJvm() throws Exception {
    List<String> java = new ArrayList<>();
    java.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    java.addAll(StudentImplementation.jvmArguments());
    java.addAll(List.of("-cp", System.getProperty("java.class.path"), getClass().getName()));
    Process other = new ProcessBuilder(java).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    List<String> theirs;
    try (var lines = other.inputReader()) {
      // The other JVM also writes its log to this output.
      theirs = lines.lines().filter(line -> line.matches("\\d+ \\d+ [0-9a-f]{16}")).toList();
    }
    assertThat(other.waitFor(1, TimeUnit.MINUTES)).isTrue();
    assertThat(theirs).hasSize(COMPARED_SEEDS).isEqualTo(hashes());
  }

  /** Prints the hashes of the first seeds. A test runs this method in another JVM. */
  public static void main(String[] none) {
    new ElectionSimulationTest().hashes().forEach(System.out::println);
  }

  @Override
  protected String module() {
    return "lesson-01-election";
  }

  @Override
  protected List<String> mustReach() {
    return List.of(
        "election won",
        "fault: a minority stays down",
        "fault: a minority receives no messages",
        "fault: a minority cannot send messages",
        "lasting fault of the leader",
        "leader without a minority",
        "two candidates in a term",
        "leader stepped down in its own term",
        "vote refused");
  }
}
