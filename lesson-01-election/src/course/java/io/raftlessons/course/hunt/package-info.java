/** The hunt, in which a student's own tests must detect the known bugs of a lesson. */
@NullMarked
package io.raftlessons.course.hunt;

import org.jspecify.annotations.NullMarked;
