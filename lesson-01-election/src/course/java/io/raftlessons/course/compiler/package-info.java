/**
 * Compiles and loads classes in memory: the reference with a bug in it, or a student's files.
 * {@link io.raftlessons.course.compiler.MutantCompiler} compiles them, and {@link
 * io.raftlessons.course.compiler.MutantLoader} loads them instead of the original classes.
 */
@NullMarked
package io.raftlessons.course.compiler;

import org.jspecify.annotations.NullMarked;
