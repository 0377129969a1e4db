/**
 * The command {@code ./lab}, which students and instructors use. {@link
 * io.raftlessons.course.lab.Lab} runs its subcommands.
 */
@NullMarked
package io.raftlessons.course.lab;

import org.jspecify.annotations.NullMarked;
