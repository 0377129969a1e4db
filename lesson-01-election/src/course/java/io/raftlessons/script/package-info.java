/**
 * Plays scenario scripts. A script consists of commands and the trace that they must produce, and
 * is both a test and documentation.
 */
@NullMarked
package io.raftlessons.script;

import org.jspecify.annotations.NullMarked;
