package io.raftlessons.emptypage.run;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.raftlessons.runtime.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads and replaces whole files of ASCII text in the root of a disk. */
final class TextFiles {
  /** The suffix of a file that is about to replace another one. */
  static final String NEW = ".new";

  private TextFiles() {}

  static String read(Disk disk, String name) throws IOException {
    try (Disk.File file = disk.open(name)) {
      ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
      file.read(0, bytes);
      return new String(bytes.array(), ISO_8859_1);
    }
  }

  /** Replaces a file durably. After a crash, the file has either the old or the new text. */
  static void replace(Disk disk, String name, String text) throws IOException {
    String next = name + NEW;
    try (Disk.File file = disk.open(next)) {
      file.truncate(0);
      file.writeAt(0, ByteBuffer.wrap(text.getBytes(ISO_8859_1)));
      file.sync();
    }
    disk.rename(next, name);
    disk.syncDirectory("");
  }
}
