/**
 * The command {@code ./lab raft run}: a key-value store of several processes around a {@link
 * io.raftlessons.emptypage.RaftServer}. {@code ClusterConsole} runs what the student types, {@code
 * LocalCluster} starts and kills the processes, and {@code ServerProcess} is their main class. In
 * each process, {@code LabServer} wraps a {@code RaftReplica}, and gives it a {@code Service}.
 * Lesson 5 adds its parts through {@code Finale}.
 */
@NullMarked
package io.raftlessons.emptypage.run;

import org.jspecify.annotations.NullMarked;
