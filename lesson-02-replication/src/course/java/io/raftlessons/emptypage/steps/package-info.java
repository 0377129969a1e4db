/**
 * Runs the short scripted checks of the chapters' steps. Each lesson keeps its checks in {@code
 * src/course}, as {@link io.raftlessons.emptypage.steps.ChapterChecks}. This package uses no
 * thread, clock or file, so it also runs in a browser.
 */
@NullMarked
package io.raftlessons.emptypage.steps;

import org.jspecify.annotations.NullMarked;
