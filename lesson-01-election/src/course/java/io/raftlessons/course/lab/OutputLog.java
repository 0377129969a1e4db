package io.raftlessons.course.lab;

import io.raftlessons.course.grading.StudentPrints;
import io.raftlessons.course.testrun.Failure;
import java.io.Closeable;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.regex.Pattern;

/**
 * Redirects the output of this JVM and the log of gRPC to a file while tests run. A wrong network
 * causes a stack trace for each packet, which would push the verdict off the screen.
 */
final class OutputLog implements Closeable {
  private static final int SHOWN_LINES = 4;
  private static final int SHOWN_LINE_LENGTH = 160;
  private static final Pattern STACK_FRAME = Pattern.compile("\\s+(at .*|\\.\\.\\. \\d+ more)");

  /** Matches the bytes that gRPC quotes, which differ in each report of the same problem. */
  private static final Pattern HEX_DUMP = Pattern.compile("\\p{XDigit}{32,}");

  private final Logger grpc = Logger.getLogger("io.grpc");
  private final Handler grpcPrinter = new OneLinePrinter();
  private final Writer file;
  private final StudentPrints prints;

  OutputLog(Path path) throws IOException {
    file = Files.newBufferedWriter(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    prints = new StudentPrints();
    grpc.setUseParentHandlers(false);
    grpc.addHandler(grpcPrinter);
  }

  /** Writes the output of a finished test to the file, and returns its first different lines. */
  List<String> endTest(String name) throws IOException {
    List<String> lines = prints.take();
    if (!lines.isEmpty()) {
      file.write("== " + name + "\n" + String.join("\n", lines) + "\n");
    }
    return lines.stream()
        .filter(line -> !line.isBlank() && !STACK_FRAME.matcher(line).matches())
        .map(line -> HEX_DUMP.matcher(line).replaceAll("..."))
        .map(OutputLog::shorten)
        .distinct()
        .limit(SHOWN_LINES)
        .toList();
  }

  private static String shorten(String line) {
    return line.length() <= SHOWN_LINE_LENGTH ? line : line.substring(0, SHOWN_LINE_LENGTH) + "...";
  }

  @Override
  public void close() throws IOException {
    grpc.removeHandler(grpcPrinter);
    grpc.setUseParentHandlers(true);
    prints.end();
    file.close();
  }

  /** Prints a log record without its time, so that a repeated problem gives equal lines. */
  private static final class OneLinePrinter extends Handler {
    @Override
    public void publish(LogRecord record) {
      Throwable cause = record.getThrown();
      if (cause == null) {
        System.err.println("gRPC: " + new SimpleFormatter().formatMessage(record));
      } else {
        System.err.println("gRPC: " + new Failure(cause).text(Map.of()));
      }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }
}
