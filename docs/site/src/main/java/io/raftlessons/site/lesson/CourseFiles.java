package io.raftlessons.site.lesson;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.raftlessons.runtime.DesktopFiles;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.teavm.runtime.fs.VirtualFileSystemProvider;
import org.teavm.runtime.fs.memory.InMemoryVirtualFileSystem;

/** Provides the files of a clone that a grading reads, in TeaVM's in-memory file system. */
public final class CourseFiles {
  /**
   * The resource with the files. It holds the name of the lesson, and then the path, the length and
   * the content of each file.
   */
  public static final String RESOURCE = "io/raftlessons/site/lesson/course-files";

  private static final String CLONE = "/clone";

  private CourseFiles() {}

  /** Creates the files, and makes the lesson's directory the working directory. */
  static void unpack() throws IOException {
    try (InputStream resource = CourseFiles.class.getResourceAsStream("/" + RESOURCE)) {
      DataInputStream in =
          new DataInputStream(new ByteArrayInputStream(requireNonNull(resource).readAllBytes()));
      ((InMemoryVirtualFileSystem) VirtualFileSystemProvider.getInstance())
          .setUserDir(CLONE + "/" + in.readUTF());
      while (in.available() > 0) {
        Path file = Path.of(CLONE, in.readUTF());
        byte[] content = new byte[in.readInt()];
        in.readFully(content);
        write(file, content);
      }
    }
  }

  /** Replaces the content of a directory by these files. */
  static void replace(Path root, String[] names, String[] texts) throws IOException {
    Files.createDirectories(root);
    for (String name : below(root).keySet()) {
      Files.delete(root.resolve(name));
    }
    for (int i = 0; i < names.length; i++) {
      write(root.resolve(names[i]), texts[i].getBytes(UTF_8));
    }
  }

  /** Returns the texts of the files below a directory, by their relative paths. */
  static Map<String, String> below(Path root) throws IOException {
    Map<String, String> texts = new TreeMap<>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file :
          files.filter(Files::isRegularFile).filter(file -> !DesktopFiles.matches(file)).toList()) {
        texts.put(root.relativize(file).toString(), Files.readString(file));
      }
    }
    return texts;
  }

  private static void write(Path file, byte[] content) throws IOException {
    Files.createDirectories(requireNonNull(file.getParent()));
    Files.write(file, content);
  }
}
