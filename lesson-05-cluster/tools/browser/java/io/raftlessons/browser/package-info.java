/** Tests the trace page in a real browser. The tests need the profile {@code browser}. */
@NullMarked
package io.raftlessons.browser;

import org.jspecify.annotations.NullMarked;
