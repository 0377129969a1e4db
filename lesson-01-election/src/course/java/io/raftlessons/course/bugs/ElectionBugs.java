package io.raftlessons.course.bugs;

import io.raftlessons.core.TermRuleBugs;
import io.raftlessons.course.Bug;
import io.raftlessons.sim.ElectionSimulationTest;
import io.raftlessons.sim.SimulationSuite;
import java.util.List;

/** Chooses the simulation for each known bug of lesson 1, and adds the bugs of the term rule. */
public final class ElectionBugs implements LessonBugs {
  @Override
  public String lesson() {
    return "lesson-01-election";
  }

  @Override
  public Class<? extends SimulationSuite> simulation(Bug bug) {
    return ElectionSimulationTest.class;
  }

  @Override
  public List<Bug> generated() {
    return TermRuleBugs.all();
  }
}
