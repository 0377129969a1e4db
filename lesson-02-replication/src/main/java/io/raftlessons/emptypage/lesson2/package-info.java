/** Our solution of "your own Raft" in lesson 2: that of lesson 1, with a log and saved state. */
@NullMarked
package io.raftlessons.emptypage.lesson2;

import org.jspecify.annotations.NullMarked;
