package io.raftlessons.runtime;

/**
 * Checks and takes apart the names on a {@link Disk}. A name consists of components of 1 to 255
 * characters separated by {@code /}, and cannot lead out of the root.
 *
 * @hidden
 */
@Internal
public final class DiskNames {
  private static final int MAX_COMPONENT = 255;

  private DiskNames() {}

  /**
   * Checks the name of a file and returns it.
   *
   * @throws IllegalArgumentException if it is empty or absolute, or if a component is empty, is
   *     {@code .} or {@code ..}, is too long, or contains a backslash, a colon or a control
   *     character
   */
  public static String file(String name) {
    for (String component : name.split("/", -1)) {
      if (component.isEmpty()
          || component.equals(".")
          || component.equals("..")
          || component.length() > MAX_COMPONENT
          || component.chars().anyMatch(c -> c < ' ' || c == '\\' || c == ':')) {
        throw new IllegalArgumentException("not a name on a disk: '" + name + "'");
      }
    }
    return name;
  }

  /**
   * Checks the name of a directory and returns it. The rules are those for files, but "" is valid
   * and means the root.
   */
  public static String directory(String name) {
    return name.isEmpty() ? name : file(name);
  }

  /** Returns the directory that contains a file or directory; "" is the root. */
  public static String parent(String name) {
    int slash = name.lastIndexOf('/');
    return slash < 0 ? "" : name.substring(0, slash);
  }

  /** Returns the name without its directory. */
  public static String leaf(String name) {
    return name.substring(name.lastIndexOf('/') + 1);
  }

  /** Returns the name of a file or directory inside a directory. */
  public static String in(String directory, String leaf) {
    return directory.isEmpty() ? leaf : directory + "/" + leaf;
  }

  /**
   * Checks that a rename stays inside one directory, so that one directory sync makes it durable.
   *
   * @throws IllegalArgumentException if it does not, or if a name is invalid
   */
  public static void renaming(String from, String to) {
    if (!parent(file(from)).equals(parent(file(to)))) {
      throw new IllegalArgumentException(
          "a file can only be renamed within its directory: " + from + " -> " + to);
    }
  }
}
