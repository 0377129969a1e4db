/**
 * Explains a mistake by a story: a script of a few commands with which the tested servers break a
 * rule. {@link StorySearch} makes random walks and shortens those that fail, and {@link
 * StoryReport} shows the result after a report of {@code ./lab}. No score depends on a story.
 */
@NullMarked
package io.raftlessons.course.story;

import org.jspecify.annotations.NullMarked;
