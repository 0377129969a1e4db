/**
 * Services that users have registered. A partition keeps a journal of each invocation, and its
 * leader talks to the services. A handler that was interrupted continues where it stopped.
 */
@NullMarked
package io.raftlessons.cluster.services;

import org.jspecify.annotations.NullMarked;
