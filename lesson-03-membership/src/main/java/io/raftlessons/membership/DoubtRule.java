package io.raftlessons.membership;

import io.raftlessons.runtime.CopyMark;
import io.raftlessons.runtime.Internal;
import java.time.Duration;

/**
 * Turns on the rule for a doubtful log, which {@link CautiousElection} describes.
 *
 * @param longestBackoff the longest time for which another server may wait before it dials this one
 *     again; zero if the only voter of a group need not wait for such a call
 * @hidden
 */
@Internal
public record DoubtRule(CopyMark mark, Duration longestBackoff) {}
