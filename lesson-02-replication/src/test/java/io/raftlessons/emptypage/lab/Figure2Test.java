package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests the table of Figure 2 against the variants, whose verdicts {@link VariantsTest} tests. */
class Figure2Test {
  @Test
  void everyRowHasTheVerdictOfItsVariantAndExplainsAMildOne() throws IOException {
    Map<String, String> verdicts =
        Variant.all().stream().collect(Collectors.toMap(Variant::name, Variant::verdict));
    List<String> rows =
        TextFile.readString(Path.of("src/test/resources/emptypage/figure2.txt"))
            .lines()
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .toList();
    assertThat(rows).isNotEmpty();
    for (String row : rows) {
      String[] cells = row.split(" +\\| ", -1);
      assertThat(verdicts.get(cells[1])).as(row).isEqualTo(cells[2]);
      assertThat(cells).as(row).hasSize(cells[2].startsWith("fails") ? 3 : 4);
    }
  }
}
