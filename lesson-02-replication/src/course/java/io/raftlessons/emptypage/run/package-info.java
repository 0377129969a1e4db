/**
 * The command {@code ./lab raft run}: a key-value store of three processes around a {@link
 * io.raftlessons.emptypage.RaftServer}. {@code RunCommand} reads what the student types, {@code
 * LocalCluster} starts and kills the processes, and {@code ServerProcess} is their main class.
 */
@NullMarked
package io.raftlessons.emptypage.run;

import org.jspecify.annotations.NullMarked;
