/** The main loop of the small program, which joins ticks, network, storage and Raft. */
@NullMarked
package io.raftlessons.emptypage.server;

import org.jspecify.annotations.NullMarked;
