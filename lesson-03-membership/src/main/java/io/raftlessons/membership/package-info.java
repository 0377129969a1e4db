/**
 * Lesson 3: servers are added and removed while the group works (paper section 6, thesis chapter
 * 4).
 *
 * <p>This package is the production code, whose flow is in {@code AbstractMembership}. The package
 * {@code emptypage.lesson3} has the Raft of the chapters, in one class.
 *
 * <p>{@code lesson-03-membership/tour.md} follows a change of members through these classes.
 */
@NullMarked
package io.raftlessons.membership;

import org.jspecify.annotations.NullMarked;
