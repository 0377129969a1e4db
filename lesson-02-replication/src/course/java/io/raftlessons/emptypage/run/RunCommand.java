package io.raftlessons.emptypage.run;

import io.raftlessons.course.UsageException;
import io.raftlessons.emptypage.storage.SavedState;
import io.raftlessons.runtime.RealDisk;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.Console;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.CountDownLatch;

/** Runs {@code ./lab raft run}: prepares the data and the classes, and starts three servers. */
public final class RunCommand {
  private static final List<String> COUNTS =
      List.of("no", "one", "two", "three", "four", "five", "six", "seven");
  private static final int MAX_PORT = 65_533;
  private static final String USAGE =
      """
      Usage: ./lab run [--reference] [--fresh] [--port N]%s

      Runs %s in three processes, as a key-value store over HTTP.
        --reference   runs only our solution
        --fresh       deletes the data of earlier runs
        --port N      uses the ports N to N+2 instead of 8001 to 8003. 0 chooses free ports
      """;
  private static final String CHAOS_USAGE =
      "  --chaos       runs the command chaos and ends. The exit code is 0 if it passes\n";

  /** Compiles the student's class. */
  public interface StudentCompiler {
    /** Returns the class files by the names of their classes. */
    Map<String, byte[]> compile() throws IOException;
  }

  private final int lesson;
  private boolean reference;
  private boolean chaos;
  private boolean fresh;
  private boolean help;
  private int port = 8001;

  /**
   * Parses the arguments that follow {@code run}.
   *
   * @param lesson the number of the lesson, from 2 to 5
   * @throws UsageException if an argument is wrong
   */
  public RunCommand(int lesson, List<String> args) {
    this.lesson = lesson;
    ArrayDeque<String> left = new ArrayDeque<>(args);
    while (!left.isEmpty()) {
      String arg = left.remove();
      switch (arg) {
        case "--reference" -> reference = true;
        case "--fresh" -> fresh = true;
        case "--port" -> port = port(left.isEmpty() ? "" : left.remove());
        case "--help", "-h", "help" -> help = true;
        default -> {
          if (!arg.equals("--chaos") || !program().hasStore()) {
            throw new UsageException("unexpected '" + arg + "'.\n" + usage().strip());
          }
          chaos = true;
        }
      }
    }
  }

  private Program program() {
    return new Program(lesson, reference);
  }

  private String usage() {
    Program mine = new Program(lesson, false);
    return USAGE.formatted(mine.hasStore() ? " [--chaos]" : "", mine.title())
        + (mine.hasStore() ? CHAOS_USAGE : "");
  }

  private static int port(String text) {
    if (!text.matches("\\d{1,5}") || Integer.parseInt(text) > MAX_PORT) {
      throw new UsageException("--port '" + text + "': give a number from 0 to " + MAX_PORT);
    }
    return Integer.parseInt(text);
  }

  /**
   * Runs the servers in this terminal. Returns false if they could not start, or if chaos fails.
   */
  public boolean run(StudentCompiler compiler) throws IOException, InterruptedException {
    // The console of Windows has another code page than files and pipes, such as 850 and 1252.
    Console console = System.console();
    Charset typed =
        console != null
            ? console.charset()
            : Charset.forName(System.getProperty("native.encoding"));
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, typed));
    return run(compiler, Path.of("target", "raft-run"), in, System.out);
  }

  boolean run(StudentCompiler compiler, Path root, BufferedReader in, PrintStream out)
      throws IOException, InterruptedException {
    Program program = program();
    if (help) {
      out.print(
          usage() + "\nWhile the servers run, you can type:\n" + ClusterConsole.commands(program));
      out.print("\n" + RunManual.of(program));
      return true;
    }
    Map<String, byte[]> classes = reference ? Map.of() : compiler.compile();
    program = program.withOnly(classes.keySet());
    // Each store has its own format of commands and snapshots, so it needs its own data.
    boolean borrowsStore = program.hasStore() && !program.isMine("Store");
    Path directory = root.resolve(reference ? "reference" : borrowsStore ? "our-store" : "mine");
    Closeable lock = lock(directory);
    try (lock) {
      String classPath = System.getProperty("java.class.path");
      if (!reference) {
        // The fresh classes come first, because an editor may have compiled an older MyRaft.
        classPath = write(classes, directory.resolve("classes")) + File.pathSeparator + classPath;
      }
      ClusterData data = new ClusterData(program, directory);
      try (LocalCluster cluster = new LocalCluster(program, classPath, data, port, out)) {
        if (!fresh) {
          data.load();
        }
        cluster.requireFreePorts(data.wanted());
        // Ctrl-C also reaches the servers, and their end must not be reported as a failure.
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
        out.println(
            "Starting %s in %s processes ..."
                .formatted(program.title(), COUNTS.get(data.wanted().size())));
        if (!reference) {
          out.println(program.owners());
        }
        out.println(prepare(data));
        if (!program.hasStore()) {
          return runServers(data, cluster, Optional.empty(), in, out);
        }
        try (SnapshotBucket bucket = startBucket(directory);
            Finale.Uploads backup =
                Finale.load()
                    .startUploads(emptyIfFresh(bucket), program, classes, data, cluster, out)) {
          out.println(backup.describe());
          return runServers(data, cluster, Optional.of(backup), in, out);
        }
      }
    }
  }

  /** Empties the bucket if the student has asked for it, and returns the bucket. */
  private SnapshotBucket emptyIfFresh(SnapshotBucket bucket) throws IOException {
    for (String object : fresh ? bucket.list("", "") : List.<String>of()) {
      bucket.delete(object);
    }
    return bucket;
  }

  /** Starts S3 beside the directory of the servers, so that the student can delete all of that. */
  private static SnapshotBucket startBucket(Path directory) throws IOException {
    return ServiceLoader.load(SnapshotBucket.Provider.class)
        .findFirst()
        .orElseThrow(() -> new UsageException("run this command in the directory of lesson 5"))
        .start(directory.resolveSibling("bucket-" + directory.getFileName()));
  }

  private boolean runServers(
      ClusterData data,
      LocalCluster cluster,
      Optional<Finale.Uploads> backup,
      BufferedReader in,
      PrintStream out)
      throws IOException, InterruptedException {
    if (program().hasMembers() && data.isEmpty()) {
      if (backup.isPresent()) {
        backup.get().restore();
      } else {
        data.create(SavedState.NO_SNAPSHOT);
      }
    }
    requireMostDirectories(data);
    cluster.start(data.wanted());
    ClusterConsole console = new ClusterConsole(program(), data, cluster, backup, out);
    if (!console.awaitFirstLeader()) {
      return false;
    }
    if (chaos) {
      return console.chaos(Workloads.CHAOS_SECONDS);
    }
    console.welcome();
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      if (!console.run(line)) {
        return true;
      }
    }
    out.println("The input has ended. The servers run until you press Ctrl-C.");
    new CountDownLatch(1).await();
    return true;
  }

  private void requireMostDirectories(ClusterData data) {
    List<String> intact = data.voters().stream().filter(name -> !data.isLost(name)).toList();
    if (!Servers.isMajority(intact, data.voters())) {
      throw new UsageException(
          "no majority can run, because these voters have lost their directories: "
              + String.join(", ", data.voters().stream().filter(data::isLost).toList())
              + ". Put the directories back, or begin with an empty store with --fresh"
              + (program().hasStore()
                  ? ". If you move the other directories away too, the cluster comes back from S3,"
                      + " without the writes after its snapshot"
                  : ""));
    }
  }

  private static Closeable lock(Path data) throws IOException {
    RealDisk disk = new RealDisk(data);
    try {
      return disk.lock("lock");
    } catch (IOException e) {
      throw new UsageException(
          "cannot use %s: %s. If ./lab run is open in another terminal, type quit there"
              .formatted(data, e.getMessage()));
    }
  }

  /** Deletes the data if the student has asked for it. Returns a line about the data. */
  String prepare(ClusterData data) throws IOException {
    if (fresh) {
      data.delete();
    }
    Path directory = data.directory();
    return !data.isEmpty()
        ? "They continue with the data of an earlier run, in " + directory + ". --fresh deletes it."
        : "They keep their data in " + directory + ".";
  }

  private static Path write(Map<String, byte[]> classes, Path directory) throws IOException {
    for (Map.Entry<String, byte[]> compiled : classes.entrySet()) {
      Path file = directory.resolve(compiled.getKey().replace('.', '/') + ".class");
      Files.createDirectories(file.resolveSibling(""));
      Files.write(file, compiled.getValue());
    }
    return directory.toAbsolutePath();
  }
}
