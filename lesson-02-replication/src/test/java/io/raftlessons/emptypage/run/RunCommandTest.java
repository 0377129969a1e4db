package io.raftlessons.emptypage.run;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlessons.course.UsageException;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.Variant;
import io.raftlessons.emptypage.lesson2.PlainRaft;
import io.raftlessons.runtime.FreePorts;
import io.raftlessons.runtime.RealDisk;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class RunCommandTest {
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final PrintStream out = new PrintStream(printed, true, UTF_8);
  private final Program program = new Program(2, true);
  private final Path root;
  private final ClusterData data;

  RunCommandTest(@TempDir Path root) {
    this.root = root;
    data = new ClusterData(program, root);
  }

  private boolean run(String typed, String... args) throws IOException, InterruptedException {
    return new RunCommand(2, List.of(args))
        .run(Map::of, root, new BufferedReader(new StringReader(typed)), out);
  }

  /** At the end only the restarted server and one other server run, so both must take part. */
  @Test
  @Tag("slow")
  @Tag("release")
  void valueSurvivesTheCutAndTheKillOfTheLeader() throws Exception {
    // A request can time out during an election on a busy machine, so each read is typed twice.
    String get = "get color\nget color\n";
    String typed =
        "put color bleu pâle\ncut\nstatus\nheal\nkill\n"
            + get
            + "saved\nstart\nkill\n"
            + get
            + "quit\n";
    assertThat(run(typed, "--reference", "--port", "0")).as("%s", printed).isTrue();

    String text = printed.toString(UTF_8);
    assertThat(text)
        .contains(
            "s0 has saved term",
            "s1 has saved term",
            "s2 has saved term",
            ": \"PUT color bleu pâle\" of term")
        .doesNotContainPattern("bleu p(?!âle)");
    assertThat(text)
        .containsSubsequence(
            "is the leader of term",
            "curl -X PUT http://127.0.0.1:",
            "answers: ok",
            "is cut off from",
            ", is cut off",
            "is connected again",
            "was killed",
            "answers: bleu pâle",
            "runs at",
            "was killed",
            "answers: bleu pâle");
    assertThat(
            Pattern.compile("process (\\d+)")
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .distinct())
        .hasSize(4)
        .allMatch(process -> ProcessHandle.of(Long.parseLong(process)).isEmpty());
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void serversThatStartSlowlyAreNotTakenForStuckAndGetTimeToElect() throws Exception {
    String slowly =
        "while (busy++ < 110) java.util.concurrent.locks.LockSupport.parkNanos(100_000_000);";
    String network =
        Files.readString(OwnClass.NETWORK.solutionFile())
            .replace("Server server;", "Server server; long busy;")
            .replace("channels.get(to);", "channels.get(to);" + slowly);
    String raft =
        RaftLesson.FIGURE_2.asStudentsClass(Files.readString(Variant.solutionFiles(2).get(0)));
    var files = Map.of("MyRaft.java", raft, "MyNetwork.java", network.replace("PlainN", "MyN"));
    try (MutantCompiler compiler = new MutantCompiler()) {
      var classes = compiler.compile(files, IllegalStateException::new);
      var typed = new BufferedReader(new StringReader("quit\n"));
      var command = new RunCommand(2, List.of("--port", "0"));
      boolean elected =
          command.run(() -> classes, root, typed, new PrintStream(printed, true, UTF_8));
      assertThat(elected).as("%s", printed).isTrue();
    }
  }

  @Test
  void startOfAMajorityWaitsUntilItsServersAreConnected() throws Exception {
    String server =
        """
        package io.raftlessons.emptypage.run;
        public class ServerProcess {
          public static void main(String[] args) {
            System.out.println("ready 1");
            var orders = new java.util.Scanner(System.in);
            while (orders.hasNextLine()) {
              if (orders.nextLine().matches("started s[^" + args[2] + "]")) {
                System.out.println("entry has reached its peer");
                System.out.println("connected");
              }
            }
          }
        }
        """;
    String name = ServerProcess.class.getName();
    Path file = root.resolve(name.replace('.', '/') + ".class");
    Files.createDirectories(file.resolveSibling(""));
    try (MutantCompiler compiler = new MutantCompiler()) {
      var classes =
          compiler.compile(Map.of("ServerProcess.java", server), IllegalStateException::new);
      Files.write(file, classes.get(name));
    }
    try (LocalCluster cluster = new LocalCluster(program, root.toString(), data, 0, out)) {
      cluster.start(List.of("s0"));
      cluster.start(List.of("s1"));
      assertThat(printed.toString(UTF_8)).contains("s0 has reached", "s1 has reached");
    }
  }

  @Test
  void allBusyPortsAreReportedAtOnce() throws IOException {
    int first =
        IntStream.generate(FreePorts::next)
            .filter(port -> FreePorts.isAvailable(port + 2))
            .findFirst()
            .orElseThrow();
    try (ServerSocket s0 = new ServerSocket(first, 1, InetAddress.getLoopbackAddress());
        ServerSocket s2 = new ServerSocket(first + 2, 1, InetAddress.getLoopbackAddress())) {
      assertThatThrownBy(() -> run("", "--reference", "--port", Integer.toString(first)))
          .hasMessageContainingAll("port " + s0.getLocalPort(), "port " + s2.getLocalPort())
          .hasMessageEndingWith("\n  ./lab run --port 0 --reference");
    }
  }

  @Test
  void portInUseIsReportedBeforeTheDataIsDeleted() throws IOException {
    Path journal =
        Files.createDirectories(root.resolve("reference/s0")).resolve(JournalReader.FILE);
    Files.writeString(journal, "old");
    try (ServerSocket used = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String port = Integer.toString(used.getLocalPort());
      assertThatThrownBy(() -> run("", "--reference", "--fresh", "--port", port))
          .isInstanceOf(UsageException.class)
          .hasMessageContainingAll("cannot use port " + port, "--port 0");
    }
    assertThat(journal).hasContent("old");
  }

  @Test
  void secondRunOnTheSameDataIsRefused() throws IOException {
    Closeable lock = new RealDisk(root.resolve("mine")).lock("lock");
    try (lock) {
      assertThatThrownBy(() -> run("", "--port", "0")).hasMessageContaining("type quit there");
    }
  }

  @Test
  void oldDataIsAnnouncedAndDeletedOnlyWithFresh() throws IOException {
    Path journal = Files.createDirectories(root.resolve("s1")).resolve(JournalReader.FILE);
    Files.writeString(journal, "old");
    assertThat(new RunCommand(2, List.of()).prepare(data)).contains("earlier run", "--fresh");
    assertThat(journal).exists();
    assertThat(new RunCommand(2, List.of("--fresh")).prepare(data)).doesNotContain("earlier run");
    assertThat(journal).doesNotExist();
  }

  @Test
  void helpDescribesTheHttpInterfaceOfItsLesson() throws Exception {
    assertThat(run("", "--help")).isTrue();
    assertThat(printed.toString(UTF_8))
        .contains("DELETE of /kv/KEY", "The log has 5000 entries")
        .doesNotContain("409", "S3");
    assertThat(RunManual.of(new Program(5, true)))
        .contains("POST appends", "409", "S3")
        .doesNotContain("The log has");
  }

  @Test
  void wrongArgumentsAreExplained() {
    assertThatThrownBy(() -> run("", "--mine")).hasMessageContainingAll("'--mine'", "Usage:");
    assertThatThrownBy(() -> run("", "--chaos")).hasMessageContaining("unexpected '--chaos'");
    assertThatThrownBy(() -> run("", "--port")).hasMessageContaining("from 0 to 65533");
    assertThatThrownBy(() -> run("", "--port", "65534")).hasMessageContaining("from 0 to 65533");
  }

  @Test
  void wrongTypedCommandsAreExplained() throws Exception {
    try (LocalCluster cluster = new LocalCluster(program, "", data, 0, out)) {
      ClusterConsole console = new ClusterConsole(program, data, cluster, Optional.empty(), out);
      for (String line :
          List.of(
              "crash",
              "add",
              "kill d",
              "kill",
              "put color",
              "get color",
              "cut s1",
              "heal",
              "get @cut color",
              "put @ color red")) {
        assertThat(console.run(line)).isTrue();
      }
    }
    assertThat(printed.toString(UTF_8))
        .containsSubsequence(
            "There is no command 'crash'",
            "There is no command 'add'",
            "There is no server 'd'",
            "There is no leader",
            "like this: put color blue",
            "No server runs",
            "s1 does not run",
            "nothing to heal",
            "No server is cut off",
            "There is no server ''");
  }

  @Test
  void exceptionNamesOnlyTheLinesOfTheRaftClass() {
    RaftServer.Factory withoutServers =
        (me, servers, saved, outside) -> new PlainRaft(me, -1, saved, outside);
    Throwable failure = catchThrowable(() -> LabServerTest.start(withoutServers));
    assertThat(FailureText.thrown(failure, PlainRaft.class))
        .matches("(?s)java.lang.\\w+: -1\n  at PlainRaft.java:\\d+, in <init>\nRun ./lab raft .*");
  }
}
