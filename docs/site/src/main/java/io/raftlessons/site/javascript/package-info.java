/** Compiles Java programs to JavaScript with TeaVM, and defines the paths of the built files. */
@NullMarked
package io.raftlessons.site.javascript;

import org.jspecify.annotations.NullMarked;
