/** Records what clients see, and checks whether it is linearizable. */
@NullMarked
@Internal
package io.raftlessons.replication.history;

import io.raftlessons.runtime.Internal;
import org.jspecify.annotations.NullMarked;
