package io.raftlessons.runtime;

import java.io.IOException;

/**
 * Thrown if a file is intact but has a format that this release does not know. The file is not
 * damaged, so the remedy differs from that for damage.
 *
 * @hidden
 */
@Internal
public final class UnknownFormatException extends IOException {
  private static final long serialVersionUID = 1L;

  /**
   * @param file the file's name on the disk
   * @param found the version of the format in the file
   * @param known the only version that this release reads
   */
  public UnknownFormatException(String file, int found, int known) {
    super(
        file
            + " has format "
            + found
            + ", but this program knows format "
            + known
            + ". "
            + (found > known
                ? "A newer release wrote it: start that release or a later one"
                : "It is older than all that this release can read: start the release that wrote it"
                    + " and upgrade step by step"));
  }
}
