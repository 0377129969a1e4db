package io.raftlessons.course.play;

/**
 * A button with which the user gives a command of the lesson.
 *
 * @param label the text on the button, such as "Send a command"
 * @param command the command of a script. The word {@code SERVER} stands for the server at which
 *     the button is, {@code OTHER} for another server, which the user chooses, {@code NEW} for the
 *     name of a server that does not exist yet, and {@code VALUE} for a text that no earlier
 *     command contains. Without {@code SERVER}, there is one button for the whole group
 * @param onlyLeader whether only a leader has this button
 */
public record Request(String label, String command, boolean onlyLeader) {}
