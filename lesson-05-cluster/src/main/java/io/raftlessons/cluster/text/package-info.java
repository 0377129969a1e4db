/** Decodes text that users have written, in requests and in files, and makes it safe to print. */
@NullMarked
package io.raftlessons.cluster.text;

import org.jspecify.annotations.NullMarked;
