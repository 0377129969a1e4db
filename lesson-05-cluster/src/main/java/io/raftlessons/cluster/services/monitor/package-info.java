/** Tells operators about calls of registered services that fail or are paused. */
@NullMarked
package io.raftlessons.cluster.services.monitor;

import org.jspecify.annotations.NullMarked;
