/**
 * Grades the exercises of lessons 1 to 4 in a browser, with the classes of {@code ./lab}. These
 * classes read their files from a file system in memory. The substitutes below this package replace
 * only the compiler, the class loader, JUnit's engine and the threads. {@link
 * io.raftlessons.site.lesson.BrowserLesson} is the program, and {@link
 * io.raftlessons.site.lesson.build.LessonProgram} compiles it for a lesson.
 */
@NullMarked
package io.raftlessons.site.lesson;

import org.jspecify.annotations.NullMarked;
