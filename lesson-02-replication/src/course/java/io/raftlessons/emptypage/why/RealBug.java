package io.raftlessons.emptypage.why;

import java.util.List;
import java.util.regex.Pattern;

/**
 * An issue or a pull request of a real project on GitHub.
 *
 * @param project the repository, such as {@code etcd-io/etcd}
 * @param onlySimilar whether the project's bug resembles the variant without being the same
 */
public record RealBug(String project, int issue, boolean onlySimilar) {
  private static final Pattern NAMED = Pattern.compile("([\\w-]+/[\\w-]+) (\\d+)( is similar)?");

  /** Returns the bugs that a comment names, as in "etcd-io/etcd 1763". */
  static List<RealBug> namedIn(String comment) {
    return NAMED
        .matcher(comment)
        .results()
        .map(bug -> new RealBug(bug.group(1), Integer.parseInt(bug.group(2)), bug.group(3) != null))
        .distinct()
        .toList();
  }

  public String url() {
    return "https://github.com/" + project + "/issues/" + issue;
  }
}
