/** MicroRaft, with the transport and the encoding that it leaves to its users. */
@NullMarked
package io.raftlessons.benchmark.engines.microraft;

import org.jspecify.annotations.NullMarked;
