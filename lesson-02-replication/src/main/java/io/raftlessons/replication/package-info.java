/**
 * Lesson 2: the replicated log, its stores, and the state machine (paper section 5.3).
 *
 * <p>This package is the production code, whose flow is in {@link AbstractReplication}. The package
 * {@code emptypage.lesson2} has the Raft of the chapters, in one class.
 *
 * <p>{@code lesson-02-replication/tour.md} follows a command and a read through these classes.
 */
@NullMarked
package io.raftlessons.replication;

import org.jspecify.annotations.NullMarked;
