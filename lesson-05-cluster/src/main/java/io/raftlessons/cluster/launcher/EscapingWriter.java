package io.raftlessons.cluster.launcher;

import io.raftlessons.cluster.text.TerminalText;
import java.io.PrintWriter;

/**
 * Escapes the controls in all that a command prints. This writer cannot tell the line breaks of a
 * command from those of a user, so a user's text also needs {@link TerminalText#line}.
 */
final class EscapingWriter extends PrintWriter {
  EscapingWriter(PrintWriter target) {
    super(target, true);
  }

  @Override
  public void write(String text, int offset, int length) {
    String safe = TerminalText.lines(text.substring(offset, offset + length));
    super.write(safe, 0, safe.length());
  }

  @Override
  public void write(char[] text, int offset, int length) {
    write(new String(text, offset, length));
  }

  @Override
  public void write(int character) {
    write(String.valueOf((char) character));
  }
}
