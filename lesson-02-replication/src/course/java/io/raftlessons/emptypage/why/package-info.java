/**
 * Explains why each line of our solutions is there. {@link
 * io.raftlessons.emptypage.why.Walkthrough} marks the lines, and {@link
 * io.raftlessons.emptypage.why.Experiments} runs a solution without a marked line.
 */
@NullMarked
package io.raftlessons.emptypage.why;

import org.jspecify.annotations.NullMarked;
