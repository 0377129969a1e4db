package io.raftlessons.course.submissions;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/** Finds the damage that {@link ZipFile} overlooks: changed contents and changed names. */
final class ZipCheck {
  /** The names are checked only up to this size, because each check searches the whole file. */
  private static final int MAX_SEARCHED_BYTES = 256 << 10;

  /** The zip file with one character for each byte; "" if the file is too large. */
  private final String bytes;

  ZipCheck(Path zip) throws IOException {
    bytes = Files.size(zip) <= MAX_SEARCHED_BYTES ? Files.readString(zip, ISO_8859_1) : "";
  }

  /**
   * Returns whether an entry's name occurs only once. No checksum covers a name, but a zip file
   * stores each name twice.
   */
  boolean hasDamagedName(ZipEntry entry) {
    String name = entry.getName();
    int first = bytes.indexOf(name);
    return first >= 0 && first == bytes.lastIndexOf(name);
  }

  /** Opens an entry. A bulk read that reaches the end throws if the entry's checksum is wrong. */
  static InputStream open(ZipFile archive, ZipEntry entry) throws IOException {
    return new CheckedInputStream(archive.getInputStream(entry), new CRC32()) {
      @Override
      public int read(byte[] buffer, int offset, int length) throws IOException {
        int count = super.read(buffer, offset, length);
        if (count < 0 && getChecksum().getValue() != entry.getCrc()) {
          throw new ZipException("its checksum is wrong");
        }
        return count;
      }
    };
  }
}
