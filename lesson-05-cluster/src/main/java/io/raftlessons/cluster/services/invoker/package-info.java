/** Talks to the registered services. Only the leader of a partition does this. */
@NullMarked
package io.raftlessons.cluster.services.invoker;

import org.jspecify.annotations.NullMarked;
