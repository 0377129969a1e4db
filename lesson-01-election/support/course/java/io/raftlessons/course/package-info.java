/**
 * The tools of the course.
 *
 * <p><b>Bugs.</b> {@link io.raftlessons.course.BugFile} describes the format of a bug, and {@link
 * io.raftlessons.course.Zoo} shows which tests detect a bug.
 *
 * <p><b>Exercises.</b> Pairs of comment lines in the reference mark the code that students write
 * ({@link io.raftlessons.course.ExerciseMarkers}). The file {@code src/exercise/exercises.txt} of
 * each lesson describes the exercises ({@link io.raftlessons.course.Assignment}). {@link
 * io.raftlessons.course.Starter} creates the student's classes from the reference and from this
 * file, and {@link io.raftlessons.course.StarterSuite} checks that these classes are up to date.
 *
 * <p><b>Student's code.</b> With {@code -Draft.impl=mine} ({@link
 * io.raftlessons.course.StudentImplementation}), fixtures, scripts and simulations use the
 * student's classes. {@link io.raftlessons.course.Implementation} compiles these classes in memory.
 * So the build and the other lessons work even if these classes do not compile, and a test in an
 * editor needs only this system property.
 *
 * <p><b>Grading.</b> A test names the exercises that it needs ({@link
 * io.raftlessons.course.Exercise}). The test does not run until the student has started all of
 * these exercises. Until then, JUnit counts the test as aborted ({@link
 * io.raftlessons.course.NotStarted}).
 */
@NullMarked
package io.raftlessons.course;

import org.jspecify.annotations.NullMarked;
