/**
 * Remembers the idempotency keys of a partition for their whole retention. The state is replicated,
 * so all classes are deterministic.
 */
@NullMarked
package io.raftlessons.cluster.idempotency;

import org.jspecify.annotations.NullMarked;
