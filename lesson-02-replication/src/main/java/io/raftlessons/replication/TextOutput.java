package io.raftlessons.replication;

import java.io.IOException;
import java.io.Writer;

/**
 * Takes the text of a snapshot in {@link StateMachine.Snapshot#ofText}. It is neither a {@code
 * Writer} nor an {@code Appendable}, because a buffer around one could keep the end of the text.
 */
public final class TextOutput {
  private final Writer out;

  TextOutput(Writer out) {
    this.out = out;
  }

  /** Appends text. */
  public void write(String text) throws IOException {
    out.write(text);
  }

  /** Appends text, and returns this output. */
  public TextOutput append(CharSequence text) throws IOException {
    out.append(text);
    return this;
  }

  /** Appends a character, and returns this output. */
  public TextOutput append(char character) throws IOException {
    out.append(character);
    return this;
  }
}
