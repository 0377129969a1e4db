/**
 * The instructor's grader. {@link io.raftlessons.course.submissions.GradeFolder} grades a folder of
 * submissions, {@link io.raftlessons.course.submissions.Grader} runs each submission in a JVM of
 * its own, and {@link io.raftlessons.course.submissions.Gradescope} creates the autograder.
 */
@NullMarked
package io.raftlessons.course.submissions;

import org.jspecify.annotations.NullMarked;
