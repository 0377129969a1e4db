/** Runs the archive for {@code ./lab raft run}, and restores a cluster from S3. */
@NullMarked
package io.raftlessons.emptypage.run.archive;

import org.jspecify.annotations.NullMarked;
