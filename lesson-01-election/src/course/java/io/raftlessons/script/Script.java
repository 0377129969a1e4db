package io.raftlessons.script;

import java.util.ArrayList;
import java.util.List;

/**
 * A parsed script. Lines that start with {@code #} are prose, and the first of them is the title.
 * The blocks follow: commands, a line {@code ----}, and the trace that the commands must produce.
 * An empty line ends a block. Blanks at the end of a line are ignored.
 *
 * @param file the file's name, for error messages
 * @param prose describes the scenario and cites the paper; an empty line separates paragraphs
 */
public record Script(String file, String title, List<String> prose, List<Block> blocks) {
  private static final String LINE = "----";

  /**
   * Commands and the trace that they must produce.
   *
   * @param prose the text before the commands; may be empty
   * @param line the line number at which the expected trace begins
   */
  public record Block(
      List<String> prose, List<Command> commands, List<String> expected, int line) {}

  /**
   * Parses the text of a script.
   *
   * @throws ScriptException if the text is not a valid script; the message contains the file and
   *     the line
   */
  public static Script parse(String file, String text) {
    return new Parser(file, text.lines().map(String::stripTrailing).toList()).script();
  }

  /** Returns the text of this script with other traces, one for each block. */
  String with(List<List<String>> traces) {
    StringBuilder text = new StringBuilder("# " + title + "\n");
    appendProse(text, prose);
    for (int i = 0; i < blocks.size(); i++) {
      text.append('\n');
      appendProse(text, blocks.get(i).prose());
      blocks.get(i).commands().forEach(command -> text.append(command.text()).append('\n'));
      text.append(LINE).append('\n');
      traces.get(i).forEach(line -> text.append(line).append('\n'));
    }
    return text.toString();
  }

  private static void appendProse(StringBuilder text, List<String> prose) {
    prose.forEach(line -> text.append(line.isEmpty() ? "#" : "# " + line).append('\n'));
  }

  private static final class Parser {
    private final String file;
    private final List<String> lines;
    private int at;

    Parser(String file, List<String> lines) {
      this.file = file;
      this.lines = lines;
    }

    Script script() {
      skipEmpty();
      List<String> head = prose();
      if (head.size() < 2 || head.get(0).isEmpty()) {
        throw error("a script starts with a title and a description, on lines with #");
      }
      List<Block> blocks = new ArrayList<>();
      for (skipEmpty(); at < lines.size(); skipEmpty()) {
        blocks.add(block());
      }
      if (blocks.isEmpty()) {
        throw error("the script has no commands");
      }
      return new Script(file, head.get(0), List.copyOf(head.subList(1, head.size())), blocks);
    }

    private Block block() {
      List<String> prose = prose();
      List<Command> commands = new ArrayList<>();
      for (; at < lines.size() && !lines.get(at).equals(LINE); at++) {
        if (lines.get(at).isBlank() || lines.get(at).startsWith("#")) {
          throw error("expected a command or " + LINE);
        }
        commands.add(Command.parse(file, at + 1, lines.get(at)));
      }
      if (at == lines.size()) {
        throw error("no " + LINE + " after the commands");
      }
      if (commands.isEmpty()) {
        throw error("no command before " + LINE);
      }
      int line = ++at + 1;
      List<String> expected = new ArrayList<>();
      for (; at < lines.size() && !lines.get(at).isBlank(); at++) {
        expected.add(lines.get(at));
      }
      return new Block(prose, List.copyOf(commands), List.copyOf(expected), line);
    }

    private List<String> prose() {
      List<String> prose = new ArrayList<>();
      for (; at < lines.size() && lines.get(at).startsWith("#"); at++) {
        prose.add(lines.get(at).substring(1).strip());
      }
      return List.copyOf(prose);
    }

    private void skipEmpty() {
      while (at < lines.size() && lines.get(at).isBlank()) {
        at++;
      }
    }

    private ScriptException error(String why) {
      return new ScriptException(file, Math.min(at + 1, lines.size()), why);
    }
  }
}
