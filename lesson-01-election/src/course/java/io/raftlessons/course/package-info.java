/**
 * What the tests of all lessons and the tools of the course share. A graded test has {@link
 * io.raftlessons.course.Points}, and names the exercises that it needs ({@link
 * io.raftlessons.course.Exercise}). Until the student has started all of these exercises, JUnit
 * counts the test as aborted ({@link io.raftlessons.course.NotStarted}). With {@code
 * -Draft.impl=mine} ({@link io.raftlessons.course.StudentImplementation}), {@link
 * io.raftlessons.course.exercise.Implementation} gives the student's classes to fixtures, scripts
 * and simulations.
 *
 * <p>Each tool has a package: {@code lab} (the student's command), {@code exercise} (the student's
 * files), {@code grading} (the score), {@code submissions} (the instructor's grader), {@code bugs}
 * (known bugs), {@code hunt} (the student's tests against these bugs), {@code testrun} (runs single
 * tests), {@code compiler} (compiles in memory), {@code steps} (the chapters' steps), {@code story}
 * (explains a failure), {@code trace} and {@code play} (the pages).
 *
 * <p>Gradescope starts {@link io.raftlessons.course.GradeSubmission}, which must keep its name.
 */
@NullMarked
package io.raftlessons.course;

import org.jspecify.annotations.NullMarked;
