/** Uploads the cluster's snapshots to a destination outside of its nodes. */
@NullMarked
package io.raftlessons.cluster.archive;

import org.jspecify.annotations.NullMarked;
