/** Builds {@code docs/play.html}, in which the servers of all lessons run. */
@NullMarked
package io.raftlessons.site.play;

import org.jspecify.annotations.NullMarked;
