package io.raftlessons.cluster.config;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The bucket and the prefix in S3 under which snapshots are stored.
 *
 * @param prefix start of all object keys, without a slash at either end; may be empty
 */
public record SnapshotDestination(String bucket, String prefix) {
  /** Value of the setting if snapshots stay on the nodes only. */
  static final String NONE = "none";

  private static final Pattern FORM =
      Pattern.compile("s3://([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])((?:/[A-Za-z0-9._-]{1,100}){0,8})/?");

  /** Describes the texts that {@link #parse} accepts. */
  public static final String SYNTAX =
      "s3://bucket/prefix, with up to eight parts of letters, digits, '.', '_' and '-' in the prefix, and a bucket in lower case";

  static final ValueType<String> TYPE =
      ValueType.text(
          NONE + "|" + FORM.pattern(),
          SYNTAX.replace("s3://bucket/prefix", "`s3://bucket/prefix`") + ", or `none`");

  /** Parses {@code s3://bucket/prefix}; returns empty for any other text. */
  public static Optional<SnapshotDestination> parse(String text) {
    Matcher form = FORM.matcher(text);
    return form.matches()
        ? Optional.of(new SnapshotDestination(form.group(1), form.group(2).replaceFirst("^/", "")))
        : Optional.empty();
  }

  @Override
  public String toString() {
    return "s3://" + bucket + (prefix.isEmpty() ? "" : "/" + prefix);
  }
}
