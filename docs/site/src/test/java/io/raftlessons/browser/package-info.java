/**
 * Tests the trace, play and cluster pages in Chromium. The tests need the profile {@code browser}.
 */
@NullMarked
package io.raftlessons.browser;

import org.jspecify.annotations.NullMarked;
