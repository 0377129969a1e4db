/**
 * Checks an {@code Ingress} in stage 7. Start reading at {@code IngressTrials}. This package uses
 * no thread, clock, file or reflection, so a verdict depends only on the checked code.
 */
@NullMarked
package io.raftlessons.emptypage.ingress.check;

import org.jspecify.annotations.NullMarked;
