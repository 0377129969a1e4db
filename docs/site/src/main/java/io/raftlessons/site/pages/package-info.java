/**
 * Writes what a student sees of the course in the browser: the texts, the editor beside them, and
 * the scripts that run the compiled programs. {@link io.raftlessons.site.pages.Site} is the entry.
 */
@NullMarked
package io.raftlessons.site.pages;

import org.jspecify.annotations.NullMarked;
