package io.raftlessons.course;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;

/**
 * Reports a mistake on the command line. The exception has no stack trace, because Maven would
 * print it around the message.
 */
public final class UsageException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  public UsageException(String message) {
    super(message);
  }

  /**
   * Returns the exception for a name that does not exist. The message suggests the most similar
   * name that exists. Upper and lower case do not matter.
   *
   * @param what the kind of thing that has the name, such as {@code exercise}
   * @param known all names that exist
   */
  public static UsageException unknown(String what, String name, Collection<String> known) {
    String problem = "there is no " + what + " '" + name + "'.";
    return new UsageException(
        known.stream()
            .min(
                Comparator.<String>comparingInt(other -> distance(name, other))
                    .thenComparingInt(other -> Math.abs(name.compareToIgnoreCase(other))))
            .map(nearest -> problem + " Did you mean '" + nearest + "'?")
            .orElse(problem));
  }

  /**
   * Returns how many letters must be inserted, deleted or replaced to change one name into the
   * other.
   */
  private static int distance(String one, String other) {
    String from = one.toLowerCase(Locale.ROOT);
    String to = other.toLowerCase(Locale.ROOT);
    int[] row = new int[to.length() + 1];
    for (int j = 0; j <= to.length(); j++) {
      row[j] = j;
    }
    for (int i = 1; i <= from.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= to.length(); j++) {
        int replaced = diagonal + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replaced, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[to.length()];
  }

  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }
}
