/**
 * Generates the code, output and tables that pages show, and checks that links, commands and quoted
 * messages in pages are correct. {@code docs/internals/writing.md} is the manual.
 */
@NullMarked
package io.raftlessons.docs;

import org.jspecify.annotations.NullMarked;
