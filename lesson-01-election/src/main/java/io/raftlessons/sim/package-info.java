/**
 * A simulated world that depends only on its seed: servers, network, disks, clocks and their
 * faults. A run that fails is reduced to a small one ({@link io.raftlessons.sim.Plan}). Small
 * groups are also explored completely, to find what random runs may miss ({@link
 * io.raftlessons.sim.Exploration}).
 */
@NullMarked
package io.raftlessons.sim;

import org.jspecify.annotations.NullMarked;
