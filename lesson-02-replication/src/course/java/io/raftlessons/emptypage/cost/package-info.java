/**
 * Measures what a solution costs. {@code Costs} runs the workloads of a {@code Measurement} on a
 * {@code Network} without losses, and has a {@code Figure} for each {@code Cost}. This package uses
 * no thread, clock, file or reflection, so the figures depend only on the measured code.
 */
@NullMarked
package io.raftlessons.emptypage.cost;

import org.jspecify.annotations.NullMarked;
