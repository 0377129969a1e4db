/** Builds the course as a web site, in which students write and run Java. */
@NullMarked
package io.raftlessons.site;

import org.jspecify.annotations.NullMarked;
