/**
 * Our solution of "your own Raft" in lesson 5: that of lesson 4, with reads, a store, an ingress
 * and an archive.
 */
@NullMarked
package io.raftlessons.emptypage.lesson5;

import org.jspecify.annotations.NullMarked;
