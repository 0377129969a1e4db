/** Publishes the numbers of a Raft server with Micrometer. */
@NullMarked
package monitoring;

import org.jspecify.annotations.NullMarked;
