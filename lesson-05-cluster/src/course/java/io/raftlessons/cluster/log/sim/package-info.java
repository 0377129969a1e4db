/** The simulation of the partitions' logs. */
@NullMarked
package io.raftlessons.cluster.log.sim;

import org.jspecify.annotations.NullMarked;
