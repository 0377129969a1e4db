/** The simulation of lesson 3, with faults, clients and changes of the configuration. */
@NullMarked
@Internal
package io.raftlessons.membership.sim;

import io.raftlessons.runtime.Internal;
import org.jspecify.annotations.NullMarked;
