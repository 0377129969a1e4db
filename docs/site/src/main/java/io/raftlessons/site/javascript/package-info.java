/** Compiles Java programs to JavaScript with TeaVM. */
@NullMarked
package io.raftlessons.site.javascript;

import org.jspecify.annotations.NullMarked;
