package io.raftlessons.site.interpreter;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The compiled classes that a student's code may use, and the number of each call.
 *
 * <p>The bridge describes these classes and calls in a text table. The first character of each line
 * gives the kind of the line. The key of a method or a constructor is its name and its descriptor.
 */
public final class Library {
  /** The result of {@link #find} for a call that the browser lacks. */
  static final int MISSING = -1;

  /** The first character of a line that begins a class. The following lines describe that class. */
  public static final char CLASS = '=';

  /** The first character of a line that names a parent. The superclass comes first. */
  public static final char PARENT = '^';

  /** The first character of a line with the key of a call. Calls are numbered in order, from 0. */
  public static final char CALL = '+';

  /** The first character of a line with an interface that a student's subclass may implement. */
  public static final char INTERFACE = ':';

  /**
   * The first character of a line with the key of a method that the shell does not forward. The
   * library would ignore a student's override of that method.
   */
  public static final char NOT_FORWARDED = '!';

  /** The key of the call that evaluates a class literal, such as {@code String.class}. */
  public static final String LITERAL = "class";

  /** The prefix of the key of a call that reads a field. The field's name follows. */
  public static final String GET = "get ";

  /** The prefix of the key of a call that writes a field. The field's name follows. */
  public static final String PUT = "put ";

  /** The prefix of the key of a call that creates a {@link Shell}. A descriptor follows. */
  public static final String SHELL = "shell ";

  private static final class Entry {
    final List<String> parents = new ArrayList<>();
    final Map<String, Integer> calls = new HashMap<>();
    final Set<String> interfaces = new HashSet<>();
    final Set<String> notForwarded = new HashSet<>();
  }

  private final Map<String, Entry> classes = new HashMap<>();
  private final Entry unknown = new Entry();

  public Library(String table) {
    Entry entry = unknown;
    int calls = 0;
    for (int from = 0; from < table.length(); ) {
      int end = table.indexOf('\n', from);
      String text = table.substring(from + 1, end);
      switch (table.charAt(from)) {
        case CLASS -> {
          entry = new Entry();
          classes.put(text, entry);
        }
        case PARENT -> entry.parents.add(text);
        case CALL -> entry.calls.put(text, calls++);
        case INTERFACE -> entry.interfaces.add(text);
        case NOT_FORWARDED -> entry.notForwarded.add(text);
        default -> throw new IllegalArgumentException("unknown line in the table: " + text);
      }
      from = end + 1;
    }
  }

  /** Returns the call number of a member that the class itself declares, or {@link #MISSING}. */
  int declared(String owner, String key) {
    return entry(owner).calls.getOrDefault(key, MISSING);
  }

  /** Returns the call number of a member that a class declares or inherits, or {@link #MISSING}. */
  int find(String owner, String key) {
    int number = declared(owner, key);
    for (String parent : entry(owner).parents) {
      if (number == MISSING) {
        number = find(parent, key);
      }
    }
    return number;
  }

  /** Returns whether a class or one of its superclasses declares a method. */
  boolean superclassesDeclare(String owner, String key) {
    List<String> parents = entry(owner).parents;
    return declared(owner, key) != MISSING
        || (!parents.isEmpty() && superclassesDeclare(parents.get(0), key));
  }

  /** Returns whether a student's subclass of {@code base} may implement an interface. */
  boolean combines(String base, String anInterface) {
    return entry(base).interfaces.contains(anInterface) || inherits(base, anInterface);
  }

  /** Returns whether the library would ignore a student's override of the method with this key. */
  boolean ignoresOverride(String parent, String key) {
    return entry(parent).notForwarded.contains(key);
  }

  /** Returns whether a class is a subtype of another one, or is that class itself. */
  boolean inherits(String type, String ancestor) {
    for (String parent : entry(type).parents) {
      if (inherits(parent, ancestor)) {
        return true;
      }
    }
    return type.equals(ancestor);
  }

  private Entry entry(String name) {
    return classes.getOrDefault(name, unknown);
  }
}
