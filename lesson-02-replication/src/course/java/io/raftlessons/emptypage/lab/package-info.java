/**
 * The command {@code ./lab raft}: compiles the student's class, grades it, and plays its stories.
 */
@NullMarked
package io.raftlessons.emptypage.lab;

import org.jspecify.annotations.NullMarked;
