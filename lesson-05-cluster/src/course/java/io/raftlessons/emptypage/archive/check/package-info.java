/**
 * Checks an {@code Archive} in stage 8. Start reading at {@code ArchiveTrials}. This package uses
 * no thread, clock, file or reflection, so a verdict depends only on the checked code.
 */
@NullMarked
package io.raftlessons.emptypage.archive.check;

import org.jspecify.annotations.NullMarked;
