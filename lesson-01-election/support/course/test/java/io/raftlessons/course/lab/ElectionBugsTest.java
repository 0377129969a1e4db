package io.raftlessons.course.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.core.TermRuleBugs;
import io.raftlessons.course.Bug;
import io.raftlessons.course.UsageException;
import io.raftlessons.sim.ElectionSimulationTest;
import io.raftlessons.sim.SimulationSuite;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ElectionBugsTest extends BugSuite {
  @Override
  protected Class<? extends SimulationSuite> simulation() {
    return ElectionSimulationTest.class;
  }

  @Override
  protected List<Bug> generated() {
    return TermRuleBugs.all();
  }

  @Test
  void bugIsSelectedByItsId() throws IOException {
    assertThat(chosen("E01")).extracting(Bug::id).containsExactly("E01");
    assertThat(chosen("T-PRE_VOTE-equal")).extracting(Bug::id).containsOnly("T-PRE_VOTE-equal");
    assertThat(chosen("")).hasSizeGreaterThan(TermRuleBugs.all().size());
  }

  @Test
  void bugOfAnotherLessonIsIgnored() throws IOException {
    assertThat(chosen("R01")).isEmpty();
    assertThat(new WithoutGeneratedBugs().chosen("T-PRE_VOTE-equal")).isEmpty();
  }

  private static final class WithoutGeneratedBugs extends BugSuite {
    @Override
    protected Class<? extends SimulationSuite> simulation() {
      return ElectionSimulationTest.class;
    }
  }

  @ParameterizedTest
  @CsvSource({"e01, E01", "T-PRE_VOTE-equals, T-PRE_VOTE-equal"})
  void unknownBugSuggestsTheMostSimilarId(String id, String nearest) {
    assertThatThrownBy(() -> chosen(id))
        .isInstanceOf(UsageException.class)
        .hasMessage("there is no bug '" + id + "'. Did you mean '" + nearest + "'?");
  }
}
