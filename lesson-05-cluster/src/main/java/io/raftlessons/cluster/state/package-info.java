/**
 * The whole replicated state of a node. Its state machine passes each command to the key-value
 * machines of the built-in services, or to the machines of the registered services.
 */
@NullMarked
package io.raftlessons.cluster.state;

import org.jspecify.annotations.NullMarked;
