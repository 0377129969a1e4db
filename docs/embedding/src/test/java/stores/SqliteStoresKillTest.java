package stores;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlessons.membership.ReadLevel;
import io.raftlessons.snapshots.Raft;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills three processes on {@link SqliteStores} while they write, as {@code kill -9} does. */
class SqliteStoresKillTest {
  private static final List<Integer> ALL = List.of(0, 1, 2);
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** Matches only a whole id, because a kill can cut the last line of the output. */
  private static final Pattern ACKNOWLEDGED =
      Pattern.compile(JobServer.ACKNOWLEDGED + "(.{36})\\.");

  @TempDir Path directory;
  private final List<String> addresses = freeAddresses();
  private final Map<Integer, Process> processes = new TreeMap<>();
  private final List<Raft> readers = new ArrayList<>();

  @Test
  void everyServerHasEachAcknowledgedJobOnceAfterKills() throws IOException {
    for (int victim : ALL) {
      start(ALL);
      awaitJobs(50);
      kill(List.of(victim));
      awaitJobs(200); // The others cut their logs, so the victim will need a snapshot.
      start(List.of(victim));
      awaitJobs(50);
      kill(ALL);
    }

    List<JobServer.Jobs> machines = new ArrayList<>();
    for (int number : ALL) {
      machines.add(new JobServer.Jobs());
      readers.add(JobServer.open(directory, number, addresses, machines.get(number)));
    }
    for (int number : ALL) {
      Raft raft = readers.get(number);
      List<String> all = machines.get(number).all;
      List<String> jobs = raft.read(ReadLevel.LINEARIZABLE, () -> List.copyOf(all), LIMIT).join();
      Set<String> lost = new HashSet<>();
      for (int writer : ALL) {
        lost.addAll(acknowledgedBy(writer));
      }
      jobs.forEach(lost::remove);
      assertThat(lost).as("the acknowledged jobs that %s lacks", raft.id()).isEmpty();
      assertThat(jobs).doesNotHaveDuplicates();
      assertThat(raft.latestSnapshot()).isPresent();
    }
  }

  @AfterEach
  void stop() throws IOException {
    kill(List.copyOf(processes.keySet()));
    for (Raft raft : readers) {
      raft.close();
    }
  }

  private void start(List<Integer> numbers) throws IOException {
    for (int number : numbers) {
      List<String> command = new ArrayList<>();
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.addAll(List.of("-cp", System.getProperty("java.class.path")));
      // A killed process leaves its copy of SQLite's native library in the temporary directory.
      command.addAll(List.of("-Djava.io.tmpdir=" + directory, "-XX:TieredStopAtLevel=1"));
      command.addAll(List.of(JobServer.class.getName(), directory.toString(), "" + number));
      command.addAll(addresses);
      ProcessBuilder server = new ProcessBuilder(command).redirectErrorStream(true);
      processes.put(
          number, server.redirectOutput(Redirect.appendTo(output(number).toFile())).start());
    }
  }

  /** Kills all these servers before it waits for one, so that none of them has time to catch up. */
  private void kill(List<Integer> numbers) {
    List<Process> victims = numbers.stream().map(processes::remove).toList();
    victims.forEach(Process::destroyForcibly);
    victims.forEach(victim -> victim.onExit().join());
  }

  /** Waits until each running server has acknowledged this number of further jobs. */
  private void awaitJobs(int more) throws IOException {
    Map<Integer, Integer> goals = new TreeMap<>();
    for (int number : processes.keySet()) {
      goals.put(number, acknowledgedBy(number).size() + more);
    }
    goals.forEach(
        (number, goal) ->
            await("jobs of s" + number)
                .atMost(LIMIT)
                .failFast(this::requireNoCrash)
                .until(() -> acknowledgedBy(number).size() >= goal));
  }

  private void requireNoCrash() throws IOException {
    for (int number : processes.keySet()) {
      if (!processes.get(number).isAlive()) {
        String log = ACKNOWLEDGED.matcher(Files.readString(output(number))).replaceAll("");
        throw new AssertionError("A server has ended:\n" + log.replaceAll("\\R+", "\n"));
      }
    }
  }

  private Set<String> acknowledgedBy(int number) throws IOException {
    return ACKNOWLEDGED
        .matcher(Files.readString(output(number)))
        .results()
        .map(line -> line.group(1))
        .collect(Collectors.toSet());
  }

  private Path output(int number) {
    return directory.resolve("s" + number + ".log");
  }

  /** Chooses ports below the ephemeral ones, which any connection may take during a restart. */
  private static List<String> freeAddresses() {
    return ThreadLocalRandom.current()
        .ints(10_000, 12_000)
        .distinct()
        .filter(SqliteStoresKillTest::isFree)
        .limit(ALL.size())
        .mapToObj(port -> "127.0.0.1:" + port)
        .toList();
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException inUse) {
      return false;
    }
  }
}
