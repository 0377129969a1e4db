/** The measured libraries, and the limit of the machine. */
@NullMarked
package io.raftlessons.benchmark.engines;

import org.jspecify.annotations.NullMarked;
