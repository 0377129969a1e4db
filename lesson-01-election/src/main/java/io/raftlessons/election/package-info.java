/**
 * Lesson 1: how a group of servers chooses a leader (paper section 5.2, thesis chapter 9.6).
 *
 * <p>This package is the production code, whose flow is in {@code AbstractElection}. The package
 * {@code emptypage.lesson1} has the Raft of the chapters, in one class.
 *
 * <p>{@code lesson-01-election/tour.md} follows an election through these classes.
 */
@NullMarked
package io.raftlessons.election;

import org.jspecify.annotations.NullMarked;
