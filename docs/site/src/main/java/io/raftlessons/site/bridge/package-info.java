/**
 * Connects the interpreter with compiled code. Compiled JavaScript has no reflection and cannot
 * load classes, so {@link io.raftlessons.site.bridge.Bridge} generates both directions before TeaVM
 * runs: a numbered call for each member that a student may use, and a subclass, called a shell, for
 * each class that a student may extend.
 */
@NullMarked
package io.raftlessons.site.bridge;

import org.jspecify.annotations.NullMarked;
