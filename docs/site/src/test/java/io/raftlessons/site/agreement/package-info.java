/** Tests that the programs in the browser grade a student's files as the JVM does. */
@NullMarked
package io.raftlessons.site.agreement;

import org.jspecify.annotations.NullMarked;
