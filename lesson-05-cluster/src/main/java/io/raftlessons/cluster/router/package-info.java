/**
 * Sends each call of a built-in service to the partition of its key, and each call about metadata
 * to the Raft group. Calls that change something are executed exactly once; calls that only read
 * are repeated until there is an answer.
 */
@NullMarked
package io.raftlessons.cluster.router;

import org.jspecify.annotations.NullMarked;
