/** Our solution of lesson 1 in "your own Raft": the election alone. */
@NullMarked
package io.raftlessons.emptypage.lesson1;

import org.jspecify.annotations.NullMarked;
