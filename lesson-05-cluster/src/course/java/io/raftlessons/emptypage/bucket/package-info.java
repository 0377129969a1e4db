/** The S3 server and client of {@code ./lab raft run}. */
@NullMarked
package io.raftlessons.emptypage.bucket;

import org.jspecify.annotations.NullMarked;
