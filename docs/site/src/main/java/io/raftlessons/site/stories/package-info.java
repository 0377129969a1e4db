/** Finds the stories of the page "Why is this line here?", and records their diagrams. */
@NullMarked
package io.raftlessons.site.stories;

import org.jspecify.annotations.NullMarked;
