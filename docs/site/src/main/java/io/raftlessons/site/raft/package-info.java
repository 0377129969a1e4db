/** The program that grades and plays the empty page in a browser. */
@NullMarked
package io.raftlessons.site.raft;

import org.jspecify.annotations.NullMarked;
