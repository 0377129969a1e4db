package io.raftlessons.cluster.launcher;

import static io.raftlessons.cluster.launcher.Commands.assertFails;
import static io.raftlessons.cluster.launcher.Commands.assertRefusesPort;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.config.ConfigLoader;
import io.raftlessons.cluster.config.Settings.Listener;
import io.raftlessons.cluster.launcher.Commands.Result;
import io.raftlessons.runtime.GarbageCollector;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the messages of commands that cannot do what they were asked to do. Starts no node. */
class ClusterCommandTest {
  @TempDir Path temporary;

  private Path data;
  private Commands cluster;

  @BeforeEach
  void prepare() throws IOException {
    data = temporary.resolve("raft-data");
    cluster = new Commands(data);
  }

  private void identity(String name, int format) throws IOException {
    Files.createDirectories(data);
    String json = ClusterIdentity.create(name).json();
    Files.writeString(
        data.resolve("cluster.json"),
        json.replace("\"format\" : " + ClusterIdentity.FORMAT, "\"format\" : " + format));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "up",
        "status",
        "kill",
        "stop",
        "start",
        "members",
        "add",
        "demote",
        "remove",
        "transfer",
        "logs",
        "down",
        "recover",
        "wipe"
      })
  void everyCommandHasHelp(String command) {
    Result result = cluster.run(command, "--help");
    assertThat(result.code()).isZero();
    assertThat(result.out()).startsWith("Usage: cluster " + command).contains("--data=VALUE");
    assertThat(cluster.run("--help").out()).contains("\n  " + command);
  }

  @Test
  void firstScreenOfEachHelpHasASynopsisOfOneLineAnExampleAndTheUsualOptions() {
    List<String> commands =
        cluster
            .run("--help")
            .out()
            .lines()
            .filter(line -> line.matches("  [a-z].*"))
            .map(line -> line.strip().split(" ")[0])
            .toList();
    assertThat(commands).contains("up", "certs");
    for (String command : commands) {
      List<String> screen = cluster.run(command, "--help").out().lines().limit(24).toList();
      assertThat(screen.get(0)).hasSizeLessThanOrEqualTo(80);
      assertThat(screen.get(1)).as(command).doesNotStartWith(" ");
      assertThat(screen).contains("Example:", "Usual options:");
      assertThat(screen.get(screen.indexOf("Example:") + 1)).startsWith("  cluster " + command);
    }
  }

  @ParameterizedTest
  @CsvSource({"status, --admin", "snapshots, --worker.snapshots.aws-endpoint-url"})
  void refusalOfAUrlNamesItsPath(String command, String flag) {
    assertFails(cluster.run(command, flag, "http://127.0.0.1:1/raft/"), "must have no path");
  }

  @Test
  void logThatCannotBeReadIsAnError() throws IOException {
    Files.createDirectories(new ClusterDirectory(data).log(1));
    assertFails(cluster.run("logs", "1"), "'tail' failed with exit code 1: tail: ");
  }

  @Test
  void fileCanContainTheArguments() throws IOException {
    Path file = Files.writeString(temporary.resolve("arguments"), "wipe --yes");
    assertThat(cluster.run("@" + file)).isEqualTo(cluster.run("wipe", "--yes"));
  }

  /** Copies the script to a directory without sources, where a build would fail. */
  @ParameterizedTest
  @ValueSource(strings = {"--help", "-h", ""})
  void scriptPrintsTheProgramsHelpWithoutABuild(String argument) throws Exception {
    String[] arguments = argument.isEmpty() ? new String[0] : new String[] {argument};
    Path script = Files.copy(Path.of("cluster"), temporary.resolve("cluster"));
    Path out = temporary.resolve("out");
    Path err = temporary.resolve("err");
    List<String> command = new ArrayList<>(List.of("sh", script.toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder process =
        new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile());
    process.environment().put("MVN", "false");
    int code = process.start().waitFor();

    Result program = cluster.run(arguments);
    assertThat(Files.readString(out))
        .as("copy the program's help into usage() of lesson-05-cluster/cluster")
        .isEqualTo(program.out());
    assertThat(err).hasContent(program.err());
    assertThat(code).isEqualTo(program.code());
  }

  /**
   * Runs 'cluster node' of a package with a shell script as {@code java}, and returns its output.
   */
  private List<String> runPackagedNode(String java) throws Exception {
    return runPackaged("node", java);
  }

  private List<String> runPackaged(String command, String java) throws Exception {
    Path bin = Files.createDirectories(temporary.resolve("package/bin"));
    Path script = Files.copy(Path.of("cluster"), bin.resolve("cluster"));
    Files.createFile(temporary.resolve("package/lesson-05-cluster.jar"));
    Path program = Files.createDirectories(temporary.resolve("jre/bin")).resolve("java");
    Files.writeString(program, "#!/bin/sh\n" + java + "\n");
    assertThat(program.toFile().setExecutable(true)).isTrue();
    Files.writeString(temporary.resolve("jre/release"), "JAVA_VERSION=\"25.0.1\"\n");
    Path out = temporary.resolve("out");
    ProcessBuilder process =
        new ProcessBuilder("sh", script.toString(), command).redirectOutput(out.toFile());
    process.environment().remove("RAFT_DATA_DIR");
    process.environment().put("JAVA_HOME", temporary.resolve("jre").toString());
    process.environment().put("XDG_DATA_HOME", temporary.resolve("home").toString());
    process.environment().put("XDG_CACHE_HOME", temporary.resolve("my cache").toString());
    assertThat(process.start().waitFor()).isZero();
    return Files.readAllLines(out);
  }

  @Test
  void nodeWarnsOfARepeatedKeyBeforeItStarts() throws IOException {
    Path file = Files.writeString(temporary.resolve("cluster.properties"), "heap = 1g\nheap = 2G");
    Result result = cluster.run("node", "--config", file.toString());
    assertThat(result.out()).startsWith("warning: ").contains("the last value counts: '2G'");
    assertFails(result, "does not know which node it runs");
  }

  @Test
  void scriptLeavesDataDirectoryToTheConfigurationFile() throws Exception {
    Map<String, String> environment =
        runPackagedNode("env").stream()
            .filter(line -> line.startsWith("RAFT_"))
            .map(line -> line.split("=", 2))
            .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
    assertThat(ConfigLoader.load(Map.of(), environment).dataDirectory())
        .isEqualTo(temporary.resolve("home/raft-lessons"));
    Path file = Files.writeString(temporary.resolve("cluster.properties"), "data = " + data);
    assertThat(ConfigLoader.load(Map.of("config", file.toString()), environment).dataDirectory())
        .isEqualTo(data);
  }

  @Test
  void scriptStartsTheNodeWithTheOptionsThatTheProgramPrints() throws Exception {
    // If JAVA_TOOL_OPTIONS contains -Xlog:gc, the JVM also prints the first line.
    String java =
        """
        case "$*" in
          *--print-jvm-options) echo '[0.003s][info][gc] Using Serial'; echo '-Xmx1g -Da=b' ;;
          *) echo "$*" ;;
        esac\
        """;
    assertThat(runPackagedNode(java))
        .containsExactly(
            "-Xmx1g -Da=b -jar " + temporary.resolve("package/lesson-05-cluster.jar") + " node");
  }

  @Test
  void scriptPassesThePlaceOfTheCrashReportAsOneArgument() throws Exception {
    String java =
        """
        case "$*" in
          *--print-jvm-options) echo '-XX:ErrorFile=/my data/report'; echo '-Xmx1g' ;;
          *) printf '%s\\n' "$@" ;;
        esac\
        """;
    assertThat(runPackagedNode(java)).startsWith("-XX:ErrorFile=/my data/report", "-Xmx1g");
  }

  @Test
  void scriptOfAPackageUsesTheClassArchiveInTheCacheOfTheUser() throws Exception {
    Path directory =
        Path.of(temporary + "/my cache/raft-lessons" + temporary.toRealPath() + "/package");
    Path archive =
        Files.createFile(Files.createDirectories(directory).resolve(ClassArchive.ARCHIVE));
    assertThat(runPackaged("up", "printf '%s\\n' \"$@\""))
        .containsSubsequence(
            "-XX:SharedArchiveFile=" + archive,
            "-D" + ClassArchive.PROPERTY + "=" + directory,
            "-jar",
            "up");
  }

  @Test
  void nodeTakesHeapAndJvmOptionsFromTheConfigurationFile() throws IOException {
    Path file = temporary.resolve("cluster.properties");
    Files.writeString(file, "heap = 1g\njvm-options = -XX:+UseG1GC -Da=b");
    Result result = cluster.run("node", "--config=" + file, "--print-jvm-options");
    List<String> lines = result.out().lines().toList();
    assertThat(lines).hasSize(2).first().asString().startsWith("-XX:ErrorFile=");
    assertThat(lines.getLast())
        .startsWith("-Xmx1g ")
        .endsWith(" -XX:+UseG1GC -Da=b")
        .doesNotContain("SerialGC"); // the JVM refuses to start with two collectors
    assertThat(cluster.run("node", "--print-jvm-options").out())
        .contains(GarbageCollector.option());
  }

  @Test
  void nodeWhosePortIsInUseDoesNotCreateACluster() throws IOException {
    try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String port = Integer.toString(other.getLocalPort());
      Result result =
          cluster.run(
              "node", "--node-name=node-1", "--auto-provision", "--node1-ingress-port=" + port);
      assertRefusesPort(result, "port " + port + " on 127.0.0.1 is not free");
      assertThat(data.resolve("cluster.json")).doesNotExist();
    }
  }

  @Test
  void nodeThatWasKilledWhileItWroteItsIdentityCanStartAgain() throws IOException {
    Files.createDirectories(data);
    Files.writeString(data.resolve("cluster.json.tmp"), "{");
    new ClusterDirectory(data).adopt(ClusterIdentity.create("raft-lessons"));
    assertThat(data.resolve("cluster.json")).exists();
    assertThat(data.resolve("cluster.json.tmp")).doesNotExist();
  }

  @Test
  void upAcceptsAllSettingsExceptThoseOfASingleNode() {
    assertThat(cluster.run("up", "--help").out())
        .contains("--election-timeout=VALUE", "--node3-node-port=VALUE")
        .doesNotContain("--node-name", "--force-node-id", "--background");
  }

  @ParameterizedTest
  @CsvSource({
    "'', Usage: cluster",
    "fly, Unmatched argument",
    "up --frobnicate, Unknown option",
    "kill, Missing required parameter",
    "kill two, Invalid value",
    "logs 1 --lines=x, Invalid value",
    "demote 1 --if-index=x, Invalid value",
    "remove 1 --if-index, Missing required parameter",
    "demote 1 --nonvoter, Unknown option"
  })
  void wrongUsageIsReportedWithExitCode2(String line, String message) {
    Result result = cluster.run(line.isEmpty() ? new String[0] : line.split(" "));
    assertThat(result.code()).isEqualTo(2);
    assertThat(result.err()).contains(message);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "status",
        "kill 1",
        "stop 1",
        "start 1",
        "down",
        "add 1",
        "demote 1",
        "remove 1",
        "members"
      })
  void commandsFailIfNoClusterIsRunning(String line) {
    assertFails(cluster.run(line.split(" ")), "no cluster is running in " + data);
  }

  @Test
  void unknownNodeNumbersAreRefused() {
    assertFails(cluster.run("kill", "10"), "there is no node 10");
    assertFails(cluster.run("logs", "0"), "there is no node 0");
    assertFails(cluster.run("logs", "1"), "there is no log at ");
    assertFails(cluster.run("logs", "1", "--lines=-1"), "--lines must be from 0 to 100000");
  }

  @Test
  void optionsOutOfRangeAreRefused() {
    for (String command : new String[] {"add", "demote", "remove"}) {
      assertFails(cluster.run(command, "10"), "there is no node 10");
      assertFails(cluster.run(command, "1", "--if-index=0"), "--if-index must be at least 1");
    }
    assertFails(cluster.run("add", "1", "--seconds=0"), "--seconds must be from 1 to 600");
    assertFails(cluster.run("add", "1", "--seconds=601"), "--seconds must be from 1 to 600");
  }

  @Test
  void numberOfNodesThatDoesNotFitIsRefused() throws IOException {
    assertFails(cluster.run("up", "--nodes=2"), "--nodes must be 1 or 3, not 2");
    assertThat(data).doesNotExist();
    identity("raft-lessons", ClusterIdentity.FORMAT);
    Files.createDirectory(data.resolve("node-2")); // as after an interrupted start of three nodes
    assertFails(cluster.run("up", "--nodes=1"), "has 3 nodes, not 1: leave out --nodes");
  }

  @Test
  void wrongSettingIsReportedWithItsOrigin() {
    assertFails(cluster.run("up", "--heap=1"), "flag --heap: heap is '1'");
    cluster.environment.put("RAFT_LOG_FILES", "many");
    assertFails(cluster.run("up"), "environment variable RAFT_LOG_FILES");
    assertThat(data).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({"2, ADMIN", "3, NODE", "1, INGRESS"})
  void portInUseIsReportedWithTheSettingToChange(int node, Listener listener) throws IOException {
    int port = cluster.port(node, listener);
    try (ServerSocket other = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      assertThat(other.isBound()).isTrue();
      Result result = cluster.run("up");
      assertRefusesPort(result, "port " + port + " on 127.0.0.1 is not free");
      assertThat(result.err())
          .contains("node-" + node + " needs it as its " + listener.label() + " port")
          .contains("--node" + node + "-" + listener.label() + "-port")
          .contains("NODE" + node + "_" + listener + "_PORT_OVERRIDE");
    }
    assertThat(data.resolve("control")).doesNotExist();
    Closeable lock = new ClusterDirectory(data).lock();
    lock.close();
  }

  @Test
  void dataDirectoryThatIsAFileIsRefused() throws IOException {
    Files.writeString(data, "a file");
    assertFails(cluster.run("up"), "is not a directory");
  }

  @Test
  void dataDirectoryThatIsNotWritableIsRefused() {
    cluster.environment.put("RAFT_DATA_DIR", "/proc/raft-data");
    assertFails(cluster.run("up"), "cannot write in the data directory /proc/raft-data");
  }

  @Test
  void directoryWithOtherFilesIsRefused() throws IOException {
    Files.createDirectories(data);
    Files.writeString(data.resolve("thesis.tex"), "x");
    assertFails(cluster.run("up"), "is not a cluster's directory");
    assertFails(cluster.run("wipe", "--yes"), "there is no cluster's data in");
    assertThat(data.resolve("thesis.tex")).exists();
  }

  @Test
  void directoryOfAnotherClusterIsRefused() throws IOException {
    identity("other", ClusterIdentity.FORMAT);
    assertFails(cluster.run("up"), "belongs to cluster 'other', not 'raft-lessons'");
  }

  @ParameterizedTest
  @CsvSource({"4, newer than this program", "3, is damaged", "1, cannot read"})
  void directoryInAnotherFormatIsNotChanged(int format, String message) throws IOException {
    identity("raft-lessons", format);
    assertFails(cluster.run("up"), message);
    assertFails(cluster.run("wipe", "--yes"), message);
    assertThat(data.resolve("cluster.json")).exists();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "{", "[]", "{\"format\": 2, \"name\": \"x\", \"fingerprint\": \"12\"}"})
  void damagedClusterFileIsReported(String json) throws IOException {
    Files.createDirectories(data);
    Files.writeString(data.resolve("cluster.json"), json);
    assertThat(cluster.run("up").code()).isEqualTo(1);
    assertThat(cluster.run("up").err()).startsWith("error: " + data.resolve("cluster.json"));
  }

  @Test
  void secondLauncherInTheSameDirectoryIsRefused() throws IOException {
    ClusterDirectory directory = new ClusterDirectory(data);
    directory.create();
    directory.identity("raft-lessons");
    Closeable lock = directory.lock();
    assertFails(cluster.run("up"), "a cluster is already running in " + data);
    assertFails(cluster.run("wipe", "--yes"), "a cluster is already running in " + data);
    lock.close();
    assertThat(cluster.run("wipe", "--yes").code()).isZero();
  }

  @Test
  void wipeDeletesOnlyFilesOfTheCluster() throws IOException {
    ClusterDirectory directory = new ClusterDirectory(data);
    directory.create();
    directory.identity("raft-lessons");
    Path outside = Files.writeString(temporary.resolve("outside"), "precious");
    Files.createDirectories(data.resolve("node-1"));
    Files.createSymbolicLink(data.resolve("node-1").resolve("link"), outside);
    Files.writeString(data.resolve("notes"), "mine");

    Result result = cluster.run("wipe", "--yes");

    assertThat(result.code()).isZero();
    assertThat(result.out()).contains("do not belong to the cluster and were kept: notes");
    assertThat(data).isDirectoryNotContaining(file -> !file.endsWith("notes"));
    assertThat(outside).hasContent("precious");

    Files.delete(data.resolve("notes"));
    directory.create();
    directory.identity("raft-lessons");
    assertThat(cluster.run("wipe", "--yes").code()).isZero();
    assertThat(data).doesNotExist();
  }

  @Test
  void clusterIdentityIsCreatedOnlyOnce() throws IOException {
    ClusterDirectory directory = new ClusterDirectory(data);
    directory.create();
    ClusterIdentity first = directory.identity("raft-lessons");
    assertThat(first.fingerprint()).isNotZero();
    assertThat(directory.identity("raft-lessons")).isEqualTo(first);
    assertThat(ClusterIdentity.create("raft-lessons")).isNotEqualTo(first);
  }

  @Test
  void columnsAreAsWideAsTheirWidestCell() {
    Table table = new Table("A", "LONG", "C");
    table.row("longer", "x", "1");
    table.row("", "y", "");
    assertThat(table).hasToString("A       LONG  C\nlonger  x     1\n        y\n");
  }
}
