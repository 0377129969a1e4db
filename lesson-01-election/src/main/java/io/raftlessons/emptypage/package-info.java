/**
 * The track "your own Raft": Figure 2 of the paper in one class, which uses nothing else of this
 * project. {@link io.raftlessons.emptypage.RaftServer} is the task of lessons 1 and 2. Our solution
 * of each lesson is in that lesson's module, in a package such as {@code lesson1}.
 */
@NullMarked
package io.raftlessons.emptypage;

import org.jspecify.annotations.NullMarked;
