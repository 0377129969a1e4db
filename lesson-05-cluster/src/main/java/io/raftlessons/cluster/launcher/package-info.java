/** The {@code cluster} command, which starts nodes, and inspects and changes a running cluster. */
@NullMarked
package io.raftlessons.cluster.launcher;

import org.jspecify.annotations.NullMarked;
