/** Deprecated: read the package {@code replica} instead. Programs for version 0.10 use this one. */
@NullMarked
package io.raftlessons.emptypage.server;

import org.jspecify.annotations.NullMarked;
