package io.raftlessons.guards;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.GeneratedFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ScenarioPageTest {
  @Test
  void scenarioPageListsAllScripts() throws IOException {
    Path page = Repository.root().resolve("docs/reference/scenarios.md");
    GeneratedFile.assertUpToDate(page, ScenarioPage.markdown());
  }

  /** The servers of later lessons must still behave as the scripts of earlier lessons show. */
  @Test
  void everyLessonReplaysTheScriptsOfEarlierLessons() {
    Map<String, List<String>> replays = new TreeMap<>(ScriptReplays.all());
    assertThat(replays.remove(ScenarioPage.SNAPSHOTS)).containsExactly(ScenarioPage.SNAPSHOTS);
    assertThat(replays.remove(ScenarioPage.PARTITIONS)).containsExactly(ScenarioPage.PARTITIONS);
    assertThat(replays).containsOnlyKeys(ScenarioPage.LESSONS);
    for (int i = 0; i < ScenarioPage.LESSONS.size(); i++) {
      String lesson = ScenarioPage.LESSONS.get(i);
      List<String> from = ScenarioPage.LESSONS.subList(i, ScenarioPage.LESSONS.size());
      assertThat(replays.get(lesson)).as(lesson).isEqualTo(from);
    }
  }
}
