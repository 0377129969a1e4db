package io.raftlessons.script;

/** Reports a mistake in a script. The message starts with the file and the line. */
public final class ScriptException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String reason;

  public ScriptException(String file, int line, String why) {
    super(file + ":" + line + ": " + why);
    reason = why;
  }

  /** Returns the message without the file and the line. */
  public String reason() {
    return reason;
  }
}
