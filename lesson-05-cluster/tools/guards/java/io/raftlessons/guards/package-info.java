/**
 * Checks rules that hold for all lessons, such as which packages may use which. The classes in the
 * package {@code broken} break these rules on purpose, so that a test fails when a rule no longer
 * detects anything.
 */
@NullMarked
package io.raftlessons.guards;

import org.jspecify.annotations.NullMarked;
