/** Generates what the program of a lesson needs, and compiles this program to JavaScript. */
@NullMarked
package io.raftlessons.site.lesson.build;

import org.jspecify.annotations.NullMarked;
