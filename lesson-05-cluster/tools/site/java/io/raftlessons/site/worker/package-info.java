/** What all programs that grade in a Web Worker have in common. */
@NullMarked
package io.raftlessons.site.worker;

import org.jspecify.annotations.NullMarked;
