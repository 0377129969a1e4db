package io.raftlessons.cluster.services.machine;

import io.raftlessons.course.exercise.Implementation;

/** The tested part of registered services: that of the reference or that of a student. */
public final class TestedServices {
  public static final SuspensionRules.Factory RULES =
      Implementation.of(SuspensionRules.Factory.class, ReferenceSuspensionRules::new);

  private TestedServices() {}
}
