/** The task of chapter 14. It is in lesson 2 because the checker is there. */
@NullMarked
package io.raftlessons.emptypage.archive;

import org.jspecify.annotations.NullMarked;
