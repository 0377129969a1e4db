package io.raftlessons.guards;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the parallel jobs on GitHub with the stages of {@code .ci/run}. */
class WorkflowsTest {
  private static final Pattern STAGE = Pattern.compile("(?m)^ *run_stage ([a-z-]+) ");
  private static final Pattern STAGES_OF_JOB = Pattern.compile("(?m)^ {10}- ([a-z -]+)$");
  private static final Pattern JOB = Pattern.compile("(?m)^  ([a-z-]+):\\R +if: ");
  private static final Pattern NEEDS = Pattern.compile("needs: \\[(.+)]");

  @Test
  void eachStageRunsInExactlyOneJob() throws IOException {
    List<String> stages = find(STAGE, ".ci/run").toList();
    Stream<String> inJobs =
        find(STAGES_OF_JOB, ".github/workflows/checks.yml")
            .flatMap(job -> Stream.of(job.split(" ", -1)));
    assertThat(inJobs).contains("tests").containsExactlyInAnyOrderElementsOf(stages);
  }

  @Test
  void jobThatProtectsTheBranchNeedsAllOtherJobs() throws IOException {
    String file = ".github/workflows/checks.yml";
    List<String> others = find(JOB, file).filter(job -> !job.equals("all")).toList();
    Stream<String> needed = find(NEEDS, file).flatMap(jobs -> Stream.of(jobs.split(", ", -1)));
    assertThat(needed).contains("stages").containsExactlyInAnyOrderElementsOf(others);
  }

  private static Stream<String> find(Pattern pattern, String file) throws IOException {
    String text = Files.readString(Repository.root().resolve(file));
    return pattern.matcher(text).results().map(match -> match.group(1));
  }
}
