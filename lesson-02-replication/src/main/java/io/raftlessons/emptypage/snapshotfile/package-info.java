/** The task of chapter 10. It is in lesson 2 because every server keeps a snapshot file. */
@NullMarked
package io.raftlessons.emptypage.snapshotfile;

import org.jspecify.annotations.NullMarked;
