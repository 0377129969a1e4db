package io.raftlessons.docs;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.GeneratedFile;
import io.raftlessons.script.ScriptSuite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class TourFiguresPageTest {
  private final Sources sources;

  TourFiguresPageTest() throws IOException {
    sources = new Sources(ScriptSuite.root());
  }

  @Test
  void mapsOfANodeAreUpToDate() throws IOException {
    for (var map : NodeMap.MARKS.entrySet()) {
      GeneratedFile.assertUpToDate(figure(map.getKey()), NodeMap.svg(sources, map.getValue()));
    }
  }

  @Test
  void sequenceDiagramsAreUpToDate() throws IOException {
    GeneratedFile.assertUpToDate(figure("tour-write"), TourDiagrams.write().svg(sources));
    GeneratedFile.assertUpToDate(figure("tour-snapshot"), TourDiagrams.snapshot().svg(sources));
    GeneratedFile.assertUpToDate(figure("tour-call"), TourDiagrams.serviceCall().svg(sources));
  }

  @Test
  void sequenceDiagramsOfTheLibraryAreUpToDate() throws IOException {
    GeneratedFile.assertUpToDate(
        figure("lesson-01-election", "tour-election"), TourDiagrams.election().svg(sources));
    GeneratedFile.assertUpToDate(
        figure("lesson-02-replication", "tour-command"), TourDiagrams.command().svg(sources));
    GeneratedFile.assertUpToDate(
        figure("lesson-03-membership", "tour-members"), TourDiagrams.members().svg(sources));
    GeneratedFile.assertUpToDate(
        figure("lesson-04-snapshots", "tour-install"), TourDiagrams.install().svg(sources));
  }

  @Test
  void figureOfBothClustersIsUpToDate() throws IOException {
    GeneratedFile.assertUpToDate(figure("two-clusters"), TwoClusters.svg(sources));
  }

  @Test
  void drawingRefusesAClassThatDoesNotExist() {
    assertThatThrownBy(() -> new Drawing(sources).classNames(0, 0, List.of("Router", "Rooter")))
        .isInstanceOf(DocsException.class)
        .hasMessageEndingWith("Rooter");
  }

  private static Path figure(String name) {
    return figure("lesson-05-cluster", name);
  }

  private static Path figure(String lesson, String name) {
    return ScriptSuite.root().resolve(lesson + "/figures/" + name + ".svg");
  }
}
