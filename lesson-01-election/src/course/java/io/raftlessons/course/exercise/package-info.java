/**
 * The exercises and the student's files. The file {@code src/exercise/exercises.txt} of each lesson
 * describes the exercises ({@link io.raftlessons.course.exercise.Assignment}). {@link
 * io.raftlessons.course.exercise.Starter} creates the student's classes and adds methods to them.
 * {@link io.raftlessons.course.exercise.StudentCode} compiles these classes in memory, so the build
 * works even if they do not compile.
 */
@NullMarked
package io.raftlessons.course.exercise;

import org.jspecify.annotations.NullMarked;
