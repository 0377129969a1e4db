/** Determines at build time which classes and members a student's code may use in the browser. */
@NullMarked
package io.raftlessons.site.api;

import org.jspecify.annotations.NullMarked;
