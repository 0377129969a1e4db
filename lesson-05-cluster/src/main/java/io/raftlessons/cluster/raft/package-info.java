/**
 * Gives the services access to the Raft group from every node. The group runs the library of
 * lessons 1 to 4. The Raft of this lesson's chapters is in {@code emptypage.lesson5}.
 */
@NullMarked
package io.raftlessons.cluster.raft;

import org.jspecify.annotations.NullMarked;
