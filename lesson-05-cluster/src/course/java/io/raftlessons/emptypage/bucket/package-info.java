/** The S3 part of {@code ./lab raft run}. The rest of that command is in lesson 2. */
@NullMarked
package io.raftlessons.emptypage.bucket;

import org.jspecify.annotations.NullMarked;
