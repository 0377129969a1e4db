package io.raftlessons.runtime;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Recognizes the files and folders that file managers and file systems create by themselves.
 *
 * @hidden
 */
@Internal
public final class DesktopFiles {
  /** Icons, previews and view settings, which can appear in any folder. */
  private static final Pattern METADATA =
      Pattern.compile(
          "(?is)\\.DS_Store|\\._.*|\\.localized|Icon\r|__MACOSX|\\.AppleDouble"
              + "|(eh)?thumbs\\.db|desktop\\.ini|\\.directory|@eaDir");

  /** The trash and the indexes at the root of a disk. */
  private static final Pattern OF_DISK =
      Pattern.compile(
          "(?i)lost\\+found|\\.Trash(es|-[0-9]+)?|\\$RECYCLE\\.BIN|System Volume Information"
              + "|\\.(Spotlight|DocumentRevisions)-V100|\\.fseventsd|\\.TemporaryItems|\\.VolumeIcon\\.icns");

  private DesktopFiles() {}

  /** Returns whether a name, without its directory, is that of such a file or folder. */
  public static boolean matches(String name) {
    return METADATA.matcher(name).matches() || OF_DISK.matcher(name).matches();
  }

  /** Returns whether the last name of a path is that of such a file or folder. */
  public static boolean matches(Path file) {
    return matches(String.valueOf(file.getFileName()));
  }

  /** Deletes such files in a directory. Keeps the folders that may hold a user's files. */
  public static void deleteIn(Path directory) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        if (METADATA.matcher(String.valueOf(file.getFileName())).matches()) {
          FileTrees.delete(file);
        }
      }
    }
  }
}
