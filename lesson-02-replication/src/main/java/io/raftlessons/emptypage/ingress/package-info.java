/** The task of chapter 13. It is in lesson 2 because {@code ./lab raft} loads solutions there. */
@NullMarked
package io.raftlessons.emptypage.ingress;

import org.jspecify.annotations.NullMarked;
