/** The task of chapter 14. It is in lesson 2 because {@code ./lab raft} loads solutions there. */
@NullMarked
package io.raftlessons.emptypage.archive;

import org.jspecify.annotations.NullMarked;
