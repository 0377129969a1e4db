package io.raftlessons.replication;

/**
 * Stops a server before a command that its version of the program does not know. The command stays
 * in the log, and the server applies it after an upgrade. See {@link StateMachine#apply}.
 */
public final class UnknownCommandException extends IllegalStateException {
  private static final long serialVersionUID = 1;

  /** Creates an exception that names the index of the command, but not its content. */
  public UnknownCommandException(StateMachine.Command command) {
    super(
        "this version of the program does not know the command at index "
            + command.index()
            + ". Upgrade this server and start it with the same data; it then applies the command");
  }
}
