/**
 * The rest of the small program: its main method, HTTP and the bucket. See
 * docs/learn/plain-raft.md.
 */
@NullMarked
package io.raftlessons.emptypage.node;

import org.jspecify.annotations.NullMarked;
