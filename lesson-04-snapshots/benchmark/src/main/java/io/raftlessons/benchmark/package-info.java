/** Starts the replicas of each engine, measures them, and prints the table. */
@NullMarked
package io.raftlessons.benchmark;

import org.jspecify.annotations.NullMarked;
