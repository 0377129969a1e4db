/** The task of chapter 7: term, vote and log in MapDB. */
@NullMarked
package io.raftlessons.emptypage.storage;

import org.jspecify.annotations.NullMarked;
