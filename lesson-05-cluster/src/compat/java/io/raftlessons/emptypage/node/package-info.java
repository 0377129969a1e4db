/**
 * Deprecated: read {@code io.raftlessons.kvstore} instead. This package keeps the commands of
 * version 0.10 working, and the copies that students have made of its {@code Main}.
 */
@NullMarked
package io.raftlessons.emptypage.node;

import org.jspecify.annotations.NullMarked;
