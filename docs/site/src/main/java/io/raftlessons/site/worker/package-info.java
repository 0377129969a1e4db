/** Connects the grading programs, which run in Web Workers, with the page. */
@NullMarked
package io.raftlessons.site.worker;

import org.jspecify.annotations.NullMarked;
