/**
 * The environment of a server: event loops, network and disk. This package has their interfaces and
 * real implementations, and {@code sim} has the simulated ones.
 */
@NullMarked
package io.raftlessons.runtime;

import org.jspecify.annotations.NullMarked;
