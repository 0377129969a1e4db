/** The simulation of registered services: scripted services, their clients, faults and checks. */
@NullMarked
package io.raftlessons.cluster.services.sim;

import org.jspecify.annotations.NullMarked;
