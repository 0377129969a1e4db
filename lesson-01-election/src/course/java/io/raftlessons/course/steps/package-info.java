/**
 * The numbered steps of the chapters: their results, their hints, and our solution after each of
 * them. A step guides the student and earns no points.
 */
@NullMarked
package io.raftlessons.course.steps;

import org.jspecify.annotations.NullMarked;
