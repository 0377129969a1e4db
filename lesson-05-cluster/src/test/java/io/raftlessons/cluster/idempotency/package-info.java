/** Tests that idempotency keys stay for their whole retention. */
@NullMarked
package io.raftlessons.cluster.idempotency;

import org.jspecify.annotations.NullMarked;
