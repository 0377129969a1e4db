/** The task of chapter 13. It is in lesson 2 because the checker is there. */
@NullMarked
package io.raftlessons.emptypage.ingress;

import org.jspecify.annotations.NullMarked;
