package io.raftlessons.cluster.text;

import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;

/**
 * Writes the message of a log event as one line of {@link TerminalText}, followed by its stack
 * trace. {@code logback.xml} names this class.
 */
public final class EscapedLogEvent extends ThrowableProxyConverter {
  @Override
  public String convert(ILoggingEvent event) {
    StringBuilder text = new StringBuilder();
    text.append(TerminalText.line(String.valueOf(event.getFormattedMessage())));
    text.append(System.lineSeparator());
    // Without the indentation, a line break in an exception's message could forge a log line.
    super.convert(event)
        .lines()
        .map(line -> line.startsWith("\t") ? line : "  " + line)
        .forEach(line -> text.append(TerminalText.lines(line)).append(System.lineSeparator()));
    return text.toString();
  }
}
