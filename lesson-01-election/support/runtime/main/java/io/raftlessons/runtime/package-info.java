/**
 * The environment of a server: event loops, network and disk. Each part has a real and a simulated
 * implementation.
 */
@NullMarked
package io.raftlessons.runtime;

import org.jspecify.annotations.NullMarked;
