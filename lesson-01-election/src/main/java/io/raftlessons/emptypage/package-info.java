/**
 * The track "your own Raft": Figure 2 of the paper in one class, which uses nothing else of this
 * project. {@link io.raftlessons.emptypage.RaftServer} is the task of lessons 1 and 2. Our solution
 * of lesson 1 is in the package {@code lesson1}.
 *
 * <p>{@link io.raftlessons.emptypage.PlainRaft} and {@link io.raftlessons.emptypage.TunedRaft}
 * solve lesson 2, so read them after that lesson. They are in this module because Java's module
 * system forbids one package in two jars.
 */
@NullMarked
package io.raftlessons.emptypage;

import org.jspecify.annotations.NullMarked;
