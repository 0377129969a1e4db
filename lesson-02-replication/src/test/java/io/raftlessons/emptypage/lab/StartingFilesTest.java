package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class StartingFilesTest {
  @Test
  void onlyThePackageAndTheImportsChange() {
    String before =
        """
        // My notes on RaftServer
        package io.raftlessons.emptypage;

        import io.raftlessons.emptypage.MyRaft.Role;
        import io.raftlessons.emptypage.RaftServer.Entry;
        import java.util.List;

        class MyRaft implements RaftServer { /* not PlainRaft */ }
        """;
    String after =
        """
        // My notes on RaftServer
        package io.raftlessons.emptypage.lesson3;

        import io.raftlessons.emptypage.RaftServer;
        import io.raftlessons.emptypage.lesson3.MyRaft.Role;
        import io.raftlessons.emptypage.RaftServer.Entry;
        import io.raftlessons.emptypage.members.MemberServer;
        import io.raftlessons.emptypage.members.Voters;
        import java.util.List;
        import java.util.Set;

        class MyRaft implements RaftServer { /* not PlainRaft */ }
        """;
    Map<String, String> files =
        StartingFiles.of(RaftLesson.MEMBERS, Map.of("MyRaft.java", before.replace("\n", "\r\n")));
    String copy = String.valueOf(files.get("MyRaft.java"));
    assertThat(copy.split("\r\n")).containsExactlyInAnyOrder(after.split("\n"));
  }

  @Test
  void importDoesNotHideAHelperOfTheSameName() {
    Map<String, String> before =
        Map.of(
            "MyRaft.java", "package io.raftlessons.emptypage; class MyRaft {}",
            "Voters.java", "package io.raftlessons.emptypage; class Voters {}");
    assertThat(StartingFiles.of(RaftLesson.MEMBERS, before).get("MyRaft.java"))
        .contains("MemberServer")
        .doesNotContain("Voters");
  }

  @Test
  void ourSolutionOfLesson2MovesToThePackageOfLesson3() {
    String ours = "package io.raftlessons.emptypage.lesson2;\nclass PlainRaft {}";
    assertThat(
            StartingFiles.of(RaftLesson.MEMBERS, Map.of("PlainRaft.java", ours)).get("MyRaft.java"))
        .startsWith("package io.raftlessons.emptypage.lesson3;");
  }

  @Test
  void ourSolutionIsRenamedAndLesson5GetsAStore() {
    String ours = "package io.raftlessons.emptypage.lesson4;\nclass PlainRaft {}";
    Map<String, String> files = StartingFiles.of(RaftLesson.STORE, Map.of("PlainRaft.java", ours));
    assertThat(files).containsOnlyKeys("MyRaft.java", "MyStore.java");
    assertThat(files.get("MyRaft.java")).contains(".lesson5;", "ReadServer;", "class MyRaft");
  }
}
