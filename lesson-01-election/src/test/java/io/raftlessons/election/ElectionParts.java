package io.raftlessons.election;

import io.raftlessons.course.exercise.Implementation;

/** The election under test: the reference implementation, or that of a student. */
public final class ElectionParts {
  public static final Election.Factory ELECTION =
      Implementation.of(Election.Factory.class, ReferenceElection::new);

  private ElectionParts() {}
}
