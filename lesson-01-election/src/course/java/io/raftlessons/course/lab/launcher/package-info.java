/**
 * The part of {@code ./lab} that runs before the lessons are compiled: it checks the arguments,
 * chooses the lesson and builds it. These classes may use only the JDK and each other, because
 * {@link io.raftlessons.course.lab.launcher.Bootstrap} compiles them without Maven.
 */
@NullMarked
package io.raftlessons.course.lab.launcher;

import org.jspecify.annotations.NullMarked;
