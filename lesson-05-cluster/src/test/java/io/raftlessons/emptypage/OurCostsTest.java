package io.raftlessons.emptypage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.TextFile;
import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Story;
import io.raftlessons.emptypage.cost.Cost;
import io.raftlessons.emptypage.cost.CostTable;
import io.raftlessons.emptypage.cost.Costs;
import io.raftlessons.emptypage.lesson2.PlainRaft;
import io.raftlessons.emptypage.lesson2.TunedRaft;
import io.raftlessons.emptypage.lesson5.PlainStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Keeps the columns of PlainRaft and TunedRaft in the table of costs true. */
@Tag("variants")
class OurCostsTest {
  private static final Implementation TUNED_2 = Implementation.of(TunedRaft::new);
  private static final Implementation TUNED_5 =
      Implementation.of(io.raftlessons.emptypage.lesson5.TunedRaft::new).withStore(PlainStore::new);

  private static void assertColumn(
      Function<CostTable.Row, String> column, Implementation ours, Goal stage) {
    List<CostTable.Row> rows = new CostTable(Costs.measure(ours, stage)).rows();
    assertThat(rows).extracting(CostTable.Row::cost).isEqualTo(Cost.upTo(stage));
    for (CostTable.Row row : rows) {
      assertThat(column.apply(row)).as("the constant in Cost." + row.cost()).isEqualTo(row.yours());
    }
  }

  @Test
  void columnOfPlainRaftHasItsFiguresInEveryLesson() {
    Implementation members = Implementation.of(io.raftlessons.emptypage.lesson3.PlainRaft::new);
    Implementation snapshots = Implementation.of(io.raftlessons.emptypage.lesson4.PlainRaft::new);
    Implementation reads = Implementation.of(io.raftlessons.emptypage.lesson5.PlainRaft::new);
    assertColumn(CostTable.Row::plain, Implementation.of(PlainRaft::new), Goal.CRASHES);
    assertColumn(CostTable.Row::plain, members, Goal.MEMBERS);
    assertColumn(CostTable.Row::plain, snapshots, Goal.SNAPSHOTS);
    assertColumn(CostTable.Row::plain, reads.withStore(PlainStore::new), Goal.STORE);
  }

  @Test
  void columnOfTunedRaftHasTheFiguresOfBothCopies() {
    assertColumn(CostTable.Row::tuned, TUNED_2, Goal.CRASHES);
    assertColumn(CostTable.Row::tuned, TUNED_5, Goal.STORE);
  }

  @ParameterizedTest
  @EnumSource(from = "ELECTION", to = "STORE")
  @Tag("slow")
  @Tag("release")
  void tunedRaftPassesWithAllPoints(Goal stage) {
    for (Implementation tuned : stage.hasChanges() ? List.of(TUNED_5) : List.of(TUNED_2, TUNED_5)) {
      assertThat(Checker.check(tuned, stage).story().map(Story::lines)).isEmpty();
    }
  }

  /** The site has a page for a source file only if a text links to that file. */
  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  @Tag("release")
  void manualNamesTheRowAndLinksToItsProductionClass(Cost cost) throws IOException {
    assertThat(Path.of("..", cost.path())).isRegularFile();
    assertThat(TextFile.readString(Path.of("../docs/learn/plain-raft.md")).lines())
        .filteredOn(line -> line.startsWith("|") && line.contains("`" + cost.id() + "`"))
        .singleElement()
        .asString()
        .contains("(../../" + cost.path() + ")");
  }
}
