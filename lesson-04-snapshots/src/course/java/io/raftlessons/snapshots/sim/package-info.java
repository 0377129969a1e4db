/** The simulation of lesson 4, with faults, clients and snapshots. */
@NullMarked
@Internal
package io.raftlessons.snapshots.sim;

import io.raftlessons.runtime.Internal;
import org.jspecify.annotations.NullMarked;
