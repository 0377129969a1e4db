/**
 * The command {@code ./lab play}: a page in the browser on which the user steers a group of servers
 * by hand.
 */
@NullMarked
package io.raftlessons.course.play;

import org.jspecify.annotations.NullMarked;
