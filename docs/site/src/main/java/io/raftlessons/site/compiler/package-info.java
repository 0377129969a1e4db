/** Compiles a student's files in the browser, with Eclipse's compiler (ecj). */
@NullMarked
package io.raftlessons.site.compiler;

import org.jspecify.annotations.NullMarked;
