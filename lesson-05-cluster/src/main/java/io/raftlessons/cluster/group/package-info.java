/** The interface through which callers append commands and run queries, without knowing Raft. */
@NullMarked
package io.raftlessons.cluster.group;

import org.jspecify.annotations.NullMarked;
