package io.raftlessons.course.lab.launcher;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Sums up the names, sizes and times of the files that the build of a lesson depends on. The sum
 * also changes if a file is deleted or replaced by an older one. The files in {@code src/exercise}
 * do not count, because every command compiles them in memory.
 */
final class SourceFingerprint {
  private static final List<String> SOURCES = List.of("pom.xml", "src");

  private SourceFingerprint() {}

  /** Returns the fingerprint of a lesson together with all earlier lessons. */
  static String of(Path lesson) throws IOException {
    // A clone that was moved, or is used with another JDK, needs another class path and archive.
    long sum = List.of(lesson.toString(), System.getProperty("java.home")).hashCode();
    sum += sum(lesson.resolveSibling("pom.xml").toFile(), lesson.toFile());
    for (Path each : LabCommand.allLessons(lesson)) {
      if (each.compareTo(lesson) <= 0) {
        for (String name : SOURCES) {
          sum += sum(each.resolve(name).toFile(), each.resolve("src/exercise").toFile());
        }
      }
    }
    return Long.toHexString(sum);
  }

  /** Uses {@link File}, which is faster than {@link Path} in a JVM that has just started. */
  private static long sum(File file, File excluded) {
    String name = file.getName();
    if (name.startsWith(".") || name.endsWith("~") || file.equals(excluded)) {
      return 0;
    }
    File[] children = name.endsWith(".java") ? null : file.listFiles();
    if (children == null) {
      return mix(mix(file.getPath().hashCode() + file.lastModified()) + file.length());
    }
    long sum = 0;
    for (File child : children) {
      sum += sum(child, excluded);
    }
    return sum;
  }

  /** Spreads the bits of a number, so that the changes of two files do not cancel each other. */
  private static long mix(long value) {
    long product = value * 0x9E3779B97F4A7C15L;
    return product ^ (product >>> 32);
  }
}
