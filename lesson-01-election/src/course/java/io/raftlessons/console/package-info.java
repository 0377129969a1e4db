/** Decides what a build prints while its tests run. */
@NullMarked
package io.raftlessons.console;

import org.jspecify.annotations.NullMarked;
