/** Tests the readers of text that users have written. */
@NullMarked
package io.raftlessons.cluster.text;

import org.jspecify.annotations.NullMarked;
