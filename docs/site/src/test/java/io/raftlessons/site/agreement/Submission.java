package io.raftlessons.site.agreement;

import java.util.Map;

/**
 * A student's files, and a command that grades them.
 *
 * @param files the texts of the files, by their paths below the source root
 * @param arguments the arguments of {@code ./lab}, or of {@code ./lab raft}, separated by blanks
 * @param right whether the files are a right solution, which must pass
 */
public record Submission(String name, Map<String, String> files, String arguments, boolean right) {}
