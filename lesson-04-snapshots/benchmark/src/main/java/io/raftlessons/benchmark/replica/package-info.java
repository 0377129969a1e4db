/** The code in the process of a replica that is the same for all engines. */
@NullMarked
package io.raftlessons.benchmark.replica;

import org.jspecify.annotations.NullMarked;
