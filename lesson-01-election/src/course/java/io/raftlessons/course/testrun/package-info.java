/**
 * Runs single JUnit tests and reads their results, for the grader, the hunt and the known bugs.
 * {@link io.raftlessons.course.testrun.TestRun} runs a test, and {@link
 * io.raftlessons.course.testrun.TestTimeLimit} gives up on a test that does not end.
 */
@NullMarked
package io.raftlessons.course.testrun;

import org.jspecify.annotations.NullMarked;
