/**
 * Runs tests against the known bugs. {@link io.raftlessons.course.BugFile} describes the format of
 * a bug, {@link io.raftlessons.course.compiler.MutantCompiler} compiles the reference with a bug in
 * it, and {@link io.raftlessons.course.bugs.Zoo} shows which tests detect a bug.
 */
@NullMarked
package io.raftlessons.course.bugs;

import org.jspecify.annotations.NullMarked;
