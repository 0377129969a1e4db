package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.opentest4j.TestAbortedException;

/** The results of dynamic tests as an editor shows them: "green", "skipped" or "red". */
public record EditorRun(List<String> colours, List<String> messages) {
  public static EditorRun of(Stream<DynamicTest> tests) {
    EditorRun run = new EditorRun(new ArrayList<>(), new ArrayList<>());
    for (DynamicTest test : tests.toList()) {
      Throwable thrown = catchThrowable(test.getExecutable()::execute);
      String notPassed = thrown instanceof TestAbortedException ? "skipped" : "red";
      run.colours.add(thrown == null ? "green" : notPassed);
      run.messages.add(thrown == null ? "" : thrown.getMessage());
    }
    return run;
  }
}
