/**
 * Tells operators about calls of registered services that fail, are paused or fill the journals.
 */
@NullMarked
package io.raftlessons.cluster.services.monitor;

import org.jspecify.annotations.NullMarked;
