package io.raftlessons.emptypage.run;

import io.raftlessons.course.UsageException;
import io.raftlessons.emptypage.PlainRaft;
import io.raftlessons.runtime.RealDisk;
import java.io.BufferedReader;
import java.io.Closeable;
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
import java.util.concurrent.CountDownLatch;

/** Runs {@code ./lab raft run}: prepares the data and the classes, and starts three servers. */
public final class RunCommand {
  private static final String MY_RAFT = "io.raftlessons.emptypage.MyRaft";
  private static final int MAX_PORT = 65_533;
  private static final String USAGE =
      """
      Usage: ./lab raft run [--reference] [--fresh] [--port N]

      Runs MyRaft in three processes, as a key-value store over HTTP.
        --reference   runs our solution PlainRaft instead
        --fresh       deletes the data of earlier runs
        --port N      uses the ports N to N+2 instead of 8001 to 8003. 0 chooses free ports
      """;

  /** Compiles the student's class. */
  public interface StudentCompiler {
    /** Returns the class files by the names of their classes. */
    Map<String, byte[]> compile() throws IOException;
  }

  private boolean reference;
  private boolean fresh;
  private boolean help;
  private int port = 8001;

  /**
   * Parses the arguments that follow {@code run}.
   *
   * @throws UsageException if an argument is wrong
   */
  public RunCommand(List<String> args) {
    ArrayDeque<String> left = new ArrayDeque<>(args);
    while (!left.isEmpty()) {
      String arg = left.remove();
      switch (arg) {
        case "--reference" -> reference = true;
        case "--fresh" -> fresh = true;
        case "--port" -> port = port(left.isEmpty() ? "" : left.remove());
        case "--help", "-h", "help" -> help = true;
        default -> throw new UsageException("unexpected '" + arg + "'.\n" + USAGE.strip());
      }
    }
  }

  private static int port(String text) {
    if (!text.matches("\\d{1,5}") || Integer.parseInt(text) > MAX_PORT) {
      throw new UsageException("--port '" + text + "': give a number from 0 to " + MAX_PORT);
    }
    return Integer.parseInt(text);
  }

  /** Runs the servers in this terminal. Returns false if they could not start. */
  public boolean run(StudentCompiler compiler) throws IOException, InterruptedException {
    Charset typed = Charset.forName(System.getProperty("native.encoding"));
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, typed));
    return run(compiler, Path.of("target", "raft-run"), in, System.out);
  }

  boolean run(StudentCompiler compiler, Path root, BufferedReader in, PrintStream out)
      throws IOException, InterruptedException {
    if (help) {
      out.print(USAGE + "\nWhile the servers run, you can type:\n" + ClusterConsole.COMMANDS);
      return true;
    }
    Path data = root.resolve(reference ? "reference" : "mine");
    Closeable lock = lock(data);
    try (lock) {
      String classPath = System.getProperty("java.class.path");
      if (!reference) {
        // The fresh classes come first, because an editor may have compiled an older MyRaft.
        classPath =
            write(compiler.compile(), data.resolve("classes")) + File.pathSeparator + classPath;
      }
      String raftClass = reference ? PlainRaft.class.getName() : MY_RAFT;
      try (LocalCluster cluster = new LocalCluster(raftClass, classPath, data, port, out)) {
        cluster.requireFreePorts(StoreServer.NAMES);
        out.println("Starting " + (reference ? "PlainRaft" : "MyRaft") + " in three processes ...");
        out.println(prepare(data));
        // Ctrl-C also reaches the servers, and their end must not be reported as a failure.
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
        cluster.start(StoreServer.NAMES);
        return runConsole(new ClusterConsole(cluster, out), in, out);
      }
    }
  }

  private static boolean runConsole(ClusterConsole console, BufferedReader in, PrintStream out)
      throws IOException, InterruptedException {
    if (!console.welcome()) {
      return false;
    }
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      if (!console.run(line)) {
        return true;
      }
    }
    out.println("The input has ended. The servers run until you press Ctrl-C.");
    new CountDownLatch(1).await();
    return true;
  }

  private static Closeable lock(Path data) throws IOException {
    RealDisk disk = new RealDisk(data);
    try {
      return disk.lock("lock");
    } catch (IOException e) {
      throw new UsageException(
          "cannot use %s: %s. If ./lab raft run is open in another terminal, type quit there"
              .formatted(data, e.getMessage()));
    }
  }

  /** Deletes the data if the student has asked for it. Returns a line about the data. */
  String prepare(Path data) throws IOException {
    boolean old = false;
    for (String name : StoreServer.NAMES) {
      Path journal = data.resolve(name).resolve(Journal.FILE);
      if (fresh) {
        Files.deleteIfExists(journal);
      }
      old |= Files.exists(journal) && Files.size(journal) > 0;
    }
    return old
        ? "They continue with the data of an earlier run, in " + data + ". --fresh deletes it."
        : "They keep their data in " + data + ".";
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
