/**
 * Our solution of the first step in "your own Raft", chapter 2. It belongs to the module of
 * lesson 2 because {@link io.raftlessons.emptypage.RaftServer} does.
 */
@NullMarked
package io.raftlessons.emptypage.lesson1;

import org.jspecify.annotations.NullMarked;
