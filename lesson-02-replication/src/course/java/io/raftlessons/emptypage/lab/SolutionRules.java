package io.raftlessons.emptypage.lab;

import io.raftlessons.course.UsageException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** What {@code ./lab raft} and the browser both demand of the student's class. */
public final class SolutionRules {
  public static final String MY_RAFT = "io.raftlessons.emptypage.MyRaft";

  private SolutionRules() {}

  public static UsageException missingConstructor(String type) {
    return new UsageException(
        "the class "
            + type
            + " must implement RaftServer, and needs a constructor (int me, int servers, Saved saved, Outside outside)");
  }

  public static UsageException failedInitializer(@Nullable Throwable cause) {
    return new UsageException("the initializer of a static field throws " + cause);
  }

  /** Returns the text by which a change of a static field is noticed. */
  public static String contents(@Nullable Object value) {
    return Arrays.deepToString(new Object[] {value});
  }
}
