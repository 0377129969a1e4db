/** The simulation of lesson 2, with faults and with clients. */
@NullMarked
@Internal
package io.raftlessons.replication.sim;

import io.raftlessons.runtime.Internal;
import org.jspecify.annotations.NullMarked;
