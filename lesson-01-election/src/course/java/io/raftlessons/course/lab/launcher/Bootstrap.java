package io.raftlessons.course.lab.launcher;

import java.io.File;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.spi.ToolProvider;

/**
 * Compiles the launcher for the lesson in the working directory, and writes the options with which
 * Java starts the launcher. Java runs this file as source code, which takes a second. So the file
 * runs only in a lesson that has no launcher or an outdated one, and it uses no other class.
 */
final class Bootstrap {
  /** The directory of the launcher's sources, relative to any lesson. */
  static final String SOURCES =
      "../lesson-01-election/src/course/java/io/raftlessons/course/lab/launcher";

  /** The directory of the launcher's files, relative to the lesson. */
  static final String STATE = "target/lab";

  /** The file with the options for Java, relative to the lesson. The scripts contain this name. */
  static final String OPTIONS = STATE + "/java.args";

  /**
   * The file that lists the results of the last build, one relative path in each line. The launcher
   * is among those results, so the scripts run this class again if a path is missing. The file has
   * slashes and line feeds on every system, because Git Bash on Windows reads it too.
   */
  static final String BUILD_FILES = STATE + "/build-results.txt";

  /** System property with the {@link #version()} of the sources of the running launcher. */
  static final String VERSION = "lab.launcher";

  /** The start of the names of the directories in {@link #STATE} that contain classes. */
  static final String CLASSES = "classes-";

  /** The file in such a directory that a running command locks, so that no build deletes it. */
  static final String LEASE = "lease";

  /** The exit code after a message that names the obstacle. The scripts contain this number. */
  static final int EXPLAINED = 3;

  /** The oldest release of Java that builds the lessons. An older JDK must still run this file. */
  private static final int JAVA = 25;

  private Bootstrap() {}

  public static void main(String[] args) {
    if (Runtime.version().feature() < JAVA) {
      System.err.printf(
          Locale.ROOT,
          "lab: Java %d or later is needed, but %s has version %d: set JAVA_HOME to a newer JDK%n",
          JAVA,
          System.getProperty("java.home"),
          Runtime.version().feature());
      System.exit(EXPLAINED);
    }
    try {
      compileLauncher();
    } catch (IOException e) {
      System.err.println("lab: " + explain(e));
      System.exit(EXPLAINED);
    }
  }

  /** Returns what is wrong with a file, and what the user can do about it. */
  static String explain(IOException failure) {
    if (failure instanceof AccessDeniedException) {
      Path file = Path.of(((AccessDeniedException) failure).getFile()).toAbsolutePath().normalize();
      while (!Files.exists(file) && file.getParent() != null) {
        file = file.getParent();
      }
      return "permission denied for " + file + ". " + permissionAdvice(file);
    }
    // The subclasses, such as NoSuchFileException, give the reason only through their names.
    boolean hasReason =
        failure.getClass() == IOException.class || failure.getClass() == FileSystemException.class;
    String text = hasReason ? String.valueOf(failure.getMessage()) : failure.toString();
    boolean isFull = text.matches("(?s).*(No space left|not enough space|quota exceeded).*");
    return isFull ? text + ". Make room on the disk, and repeat the command" : text;
  }

  private static String permissionAdvice(Path file) {
    Path clone = Path.of("..").toAbsolutePath().normalize();
    String owner;
    try {
      owner = Files.getOwner(file).getName();
    } catch (IOException e) {
      return "Check its owner and its permissions";
    }
    if (owner.equals(System.getProperty("user.name"))
        || !file.startsWith(clone)
        || File.separatorChar != '/') {
      return "Check its permissions";
    }
    return String.format(
        Locale.ROOT,
        "Its owner is %s, perhaps after a call with sudo. If this clone is yours, run:\n  sudo chown -R \"$(id -u)\" '%s'",
        owner,
        clone.toString().replace("'", "'\\''"));
  }

  private static void compileLauncher() throws IOException {
    String version = version();
    Path classes = Files.createTempDirectory(Files.createDirectories(Path.of(STATE)), CLASSES);
    List<String> javac =
        new ArrayList<>(
            List.of("--release", Integer.toString(JAVA), "-proc:none", "-d", classes.toString()));
    for (File source : sources()) {
      javac.add(source.getPath());
    }
    ToolProvider compiler = ToolProvider.findFirst("javac").orElseThrow();
    if (compiler.run(System.err, System.err, javac.toArray(new String[0])) != 0) {
      Files.writeString(classes.resolve("probe"), version); // throws if the cause is a full disk
      System.exit(2);
    }
    Files.createFile(classes.resolve(LEASE));
    String classPath = STATE + "/" + classes.getFileName();
    Path options = classes.resolve("java.args");
    Files.write(options, List.of("-D" + VERSION + "=" + version, "-cp", classPath));
    Files.writeString(Path.of(BUILD_FILES), classPath + "\n");
    Files.move(options, Path.of(OPTIONS), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Returns a text that changes whenever a source file of the launcher changes. */
  static String version() throws IOException {
    long hash = 0;
    for (File source : sources()) {
      hash += Arrays.hashCode(Files.readAllBytes(source.toPath()));
    }
    return Long.toHexString(hash);
  }

  private static List<File> sources() throws IOException {
    File[] files = new File(SOURCES).listFiles();
    if (files == null) {
      throw new IOException("cannot list " + new File(SOURCES).getAbsolutePath());
    }
    List<File> sources = new ArrayList<>();
    for (File file : files) {
      String name = file.getName();
      // The hyphen excludes package-info.java, and the dot the temporary files of editors.
      if (name.endsWith(".java")
          && !name.endsWith("Test.java")
          && !name.contains("-")
          && !name.startsWith(".")) {
        sources.add(file);
      }
    }
    return sources;
  }
}
