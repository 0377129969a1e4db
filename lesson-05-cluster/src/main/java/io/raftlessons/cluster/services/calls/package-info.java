/** Starts calls of registered services from any node, and waits for their outputs. */
@NullMarked
package io.raftlessons.cluster.services.calls;

import org.jspecify.annotations.NullMarked;
