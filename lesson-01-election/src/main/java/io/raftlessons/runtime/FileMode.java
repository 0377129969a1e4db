package io.raftlessons.runtime;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The permissions of a file or a directory on a POSIX system.
 *
 * @param bits the mode as {@code stat} reports it, with the type of the file
 * @param group the id of the file's group
 */
record FileMode(int bits, int group) {
  private static final int TYPE = 0170000;
  private static final int DIRECTORY = 0040000;
  private static final int SETGID = 02000;
  private static final int OWNER = 0700;
  private static final int GROUP = 0070;
  private static final int OTHERS = 0007;

  /** The umask of this process; empty if the system does not reveal it. */
  private static final OptionalInt UMASK = readUmask();

  private static OptionalInt readUmask() {
    try {
      String status = Files.readString(Path.of("/proc/self/status"), StandardCharsets.ISO_8859_1);
      Matcher umask = Pattern.compile("\\nUmask:\\s+([0-7]+)").matcher(status);
      return umask.find()
          ? OptionalInt.of(Integer.parseInt(umask.group(1), 8))
          : OptionalInt.empty();
    } catch (IOException notLinux) {
      return OptionalInt.empty();
    }
  }

  boolean hasSetgid() {
    return (bits & SETGID) != 0;
  }

  /** Returns whether "others" or another group than this one have a permission. */
  boolean isOpenBeyond(int allowedGroup) {
    return (bits & OTHERS) != 0 || (group != allowedGroup && (bits & GROUP) != 0);
  }

  /** Returns this mode with permissions for the owner alone. */
  FileMode forOwner() {
    return new FileMode(bits & ~(SETGID | GROUP | OTHERS), group);
  }

  /**
   * Returns this mode for a group, which gets the owner's permissions as far as the umask allows.
   * If the umask is unknown, the group's permissions stay. A directory gets the setgid bit, so that
   * the group gets its entries too.
   */
  FileMode sharedWith(int sharingGroup) {
    int ownersBitsForGroup = (bits & OWNER) >> 3;
    int groupBits = UMASK.isPresent() ? ownersBitsForGroup & ~UMASK.getAsInt() : bits & GROUP;
    int setgid = (bits & TYPE) == DIRECTORY ? SETGID : 0;
    return new FileMode(forOwner().bits | groupBits | setgid, sharingGroup);
  }
}
