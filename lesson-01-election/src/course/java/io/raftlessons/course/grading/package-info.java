/**
 * Grades one student's code and reports the score. {@link
 * io.raftlessons.course.grading.GradeLesson} runs the graded tests, {@link
 * io.raftlessons.course.grading.Score} adds up their points, and {@link
 * io.raftlessons.course.grading.ScoreText} formats the report.
 */
@NullMarked
package io.raftlessons.course.grading;

import org.jspecify.annotations.NullMarked;
