package io.raftlessons.cluster.launcher;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/** Lets the script {@code cluster} find out whether an interrupted build has damaged a jar. */
final class JarCheck {
  private JarCheck() {}

  /** Fails unless the given jar and all its libraries can be opened. */
  public static void main(String[] args) throws IOException {
    for (File file : withLibraries(args[0])) {
      new JarFile(file).close();
    }
  }

  /** Returns a jar, and the libraries that its manifest names. */
  static List<File> withLibraries(String jar) throws IOException {
    List<File> files = new ArrayList<>();
    files.add(new File(jar));
    try (JarFile program = new JarFile(jar)) {
      Manifest manifest = program.getManifest();
      String names = manifest == null ? null : manifest.getMainAttributes().getValue("Class-Path");
      if (names != null) {
        Stream.of(names.split(" "))
            .forEach(name -> files.add(Path.of(jar).resolveSibling(name).toFile()));
      }
    }
    return files;
  }
}
