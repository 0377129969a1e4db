/**
 * Runs the class files of a student inside a program that was compiled to JavaScript.
 *
 * <p>Only the student's classes are interpreted. The JDK and the course are compiled code, which
 * this package calls the <em>library</em>. {@link io.raftlessons.site.interpreter.Decoder} turns a
 * method into instructions on its first call, and {@link io.raftlessons.site.interpreter.Machine}
 * runs them. A {@link io.raftlessons.site.interpreter.Host} connects both with the library.
 */
@NullMarked
package io.raftlessons.site.interpreter;

import org.jspecify.annotations.NullMarked;
