package io.raftlessons.site.compiler;

/**
 * An error in a student's file.
 *
 * @param file the path of the file below the source root
 * @param line the number of the line, from 1
 * @param from the offset of the first character of the wrong code, or -1 if it is unknown
 * @param to the offset after the last character of the wrong code, or -1 if it is unknown
 */
public record CompileError(String file, int line, int from, int to, String message) {}
