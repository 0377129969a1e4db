/** Finds the problems of a cluster, for the commands and for the dashboard. */
@NullMarked
package io.raftlessons.cluster.diagnosis;

import org.jspecify.annotations.NullMarked;
