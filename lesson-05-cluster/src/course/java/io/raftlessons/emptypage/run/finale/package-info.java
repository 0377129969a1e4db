/** Connects lesson 5 to {@code ./lab raft run}, and runs the command {@code chaos}. */
@NullMarked
package io.raftlessons.emptypage.run.finale;

import org.jspecify.annotations.NullMarked;
