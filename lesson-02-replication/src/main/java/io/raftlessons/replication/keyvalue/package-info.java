/**
 * The key-value machine, which is the state machine of the simulations from lesson 2 on, and of the
 * cluster's built-in services. Its client sessions make sure that a command that was sent twice is
 * carried out once (thesis section 6.3).
 */
@NullMarked
@Internal
package io.raftlessons.replication.keyvalue;

import io.raftlessons.runtime.Internal;
import org.jspecify.annotations.NullMarked;
