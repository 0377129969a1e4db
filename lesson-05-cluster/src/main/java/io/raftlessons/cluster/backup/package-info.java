/** Writes and reads the backup files of a cluster. */
@NullMarked
package io.raftlessons.cluster.backup;

import org.jspecify.annotations.NullMarked;
