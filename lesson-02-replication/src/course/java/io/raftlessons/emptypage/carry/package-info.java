/** Repeats a maintainer's edit of {@code PlainRaft} in its copies, variants and tests. */
@NullMarked
package io.raftlessons.emptypage.carry;

import org.jspecify.annotations.NullMarked;
