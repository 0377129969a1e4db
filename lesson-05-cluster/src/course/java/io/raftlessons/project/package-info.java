/**
 * The project after chapter 16: the interface of the student's ticket shop, and its checker. {@link
 * io.raftlessons.project.ShopChecker} lists the checks. No program for the browser uses this
 * package.
 */
@NullMarked
package io.raftlessons.project;

import org.jspecify.annotations.NullMarked;
