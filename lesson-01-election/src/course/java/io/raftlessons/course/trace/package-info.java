/**
 * Creates trace pages and figures of runs. Pages and figures show what each server did, which
 * message caused it, and what it changed.
 */
@NullMarked
package io.raftlessons.course.trace;

import org.jspecify.annotations.NullMarked;
