package io.raftlessons.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;

/**
 * Recognizes a copy of a data directory by a file that contains its own inode and time of birth. No
 * program can give a copy of the file these values. The device and the path are left out, because a
 * reboot or a remount changes them.
 *
 * <p>Each renewal creates a new file. So a copy is also recognized if it overwrites the files of
 * the original in place.
 *
 * @hidden
 */
@Internal
public final class DirectoryMark implements CopyMark {
  /** The name of the mark in the data directory. */
  public static final String FILE = "mark";

  private static final String TEMPORARY = FILE + ".tmp";
  private static final int MAGIC = 0x5241464D;
  private static final int VERSION = 1;

  private final RealDisk disk;
  private final Path path;
  private final boolean isOn;
  private final String setting;
  private final boolean isMissing;
  private final boolean isCopy;

  /**
   * Reads the mark of a directory, and changes nothing. The caller must hold the directory's lock.
   *
   * @param isOn false to ignore the mark, and to delete it at the renewal
   * @param setting the setting that makes {@code isOn} false, as a user writes it
   */
  public DirectoryMark(RealDisk disk, boolean isOn, String setting) throws IOException {
    this.disk = disk;
    this.isOn = isOn;
    this.setting = setting;
    path = disk.root().resolve(FILE);
    isMissing = !isOn || !disk.exists(FILE);
    // A crash during a renewal leaves an empty file, and only an original is renewed.
    isCopy = !isMissing && Files.size(path) > 0 && !describesItself();
  }

  private boolean describesItself() throws IOException {
    byte[] expected = description();
    return Files.size(path) == expected.length && Arrays.equals(Files.readAllBytes(path), expected);
  }

  private byte[] description() throws IOException {
    String inode = PortableFiles.inode(path);
    FileTime birth = Files.readAttributes(path, BasicFileAttributes.class).creationTime();
    return CheckedFile.frame((inode + " " + birth).getBytes(UTF_8), MAGIC, VERSION);
  }

  @Override
  public boolean isCopy() {
    return isCopy;
  }

  @Override
  public boolean isMissing() {
    return isMissing;
  }

  @Override
  public String setting() {
    return setting;
  }

  @Override
  public void renew() throws IOException {
    disk.delete(TEMPORARY);
    if (isOn) {
      // The old file exists until the rename, so the new one cannot get its inode. The content
      // follows the rename, because Windows gives a file the time of birth of the one it replaces.
      disk.open(TEMPORARY).close();
      disk.rename(TEMPORARY, FILE);
      writeDescription();
    } else {
      disk.delete(FILE);
    }
    disk.syncDirectory("");
  }

  private void writeDescription() throws IOException {
    FileTime modified = Files.getLastModifiedTime(path);
    try (Disk.File file = disk.open(FILE)) {
      file.writeAt(0, ByteBuffer.wrap(description()));
      file.sync();
    }
    if (!describesItself()) {
      // If a file system has no time of birth, Java reports the time of the last write instead.
      Files.setLastModifiedTime(path, modified);
    }
  }
}
