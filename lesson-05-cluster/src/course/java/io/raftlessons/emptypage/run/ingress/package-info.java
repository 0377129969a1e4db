/** Runs the ingress and the store in each server of {@code ./lab raft run}. */
@NullMarked
package io.raftlessons.emptypage.run.ingress;

import org.jspecify.annotations.NullMarked;
