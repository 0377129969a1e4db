package io.raftlessons.course;

import io.raftlessons.course.Bug.Edit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Reads a {@code .bug} file, which consists of {@link Fields} in UTF-8.
 *
 * <p>The keys are {@code id} (equal to the file's name), {@code title}, {@code rule}, {@code
 * shipped-in} (sources that report the same bug), {@code related} (sources that report a similar
 * one), {@code file}, {@code find} and {@code replace} (further edits have {@code find-2}, {@code
 * replace-2} and so on), {@code expect} and {@code also} (separated by commas), {@code seeds}, and
 * {@code text}. All keys except {@code related}, {@code also} and {@code seeds} are required. Only
 * {@code replace} may be empty.
 *
 * <p>The value of {@code seeds} is a {@link Budget}: the lesson's simulation must detect the bug
 * within this number of seeds. Choose about five times the number of seeds that the simulation
 * needs, as a round number such as 10, 50, 100 or 500. The default for {@code seeds} is 200. If no
 * simulated run can show the bug, write {@code none, because ...}.
 */
public final class BugFile {
  private static final Pattern TEST = Pattern.compile("[a-z][\\w.]*\\.[A-Z][\\w$]*#\\w+");

  private final Path path;
  private final Fields fields;

  private BugFile(Path path) throws IOException {
    this.path = path;
    List<String> lines = TextFile.readLines(path);
    if (lines.stream().allMatch(String::isBlank)) {
      throw new BrokenBugException(
          path, "the file is empty. Delete it, or describe a bug like the files in src/test/bugs");
    }
    fields = new Fields(lines, 1, this::broken);
  }

  /**
   * Reads the bug in a file.
   *
   * @throws BrokenBugException if the file does not have the expected format
   */
  public static Bug read(Path path) throws IOException {
    return new BugFile(path).toBug();
  }

  private Bug toBug() {
    Bug bug =
        new Bug(
            path,
            fields.take("id"),
            fields.take("title"),
            fields.take("rule"),
            fields.take("shipped-in"),
            fields.has("related") ? fields.take("related") : "",
            fields.take("file"),
            edits(),
            list(fields.take("expect")),
            fields.has("also") ? list(fields.take("also")) : List.of(),
            fields.has("seeds") ? budget(fields.take("seeds")) : Budget.USUAL,
            fields.take("text"));
    fields.end();
    if (!(bug.id() + ".bug").equals(String.valueOf(path.getFileName()))) {
      throw broken("the id is " + bug.id() + ", but the file has another name");
    }
    for (String test : bug.expect()) {
      if (!TEST.matcher(test).matches()) {
        throw broken("a test must have the form package.Class#method, unlike " + test);
      }
    }
    return bug;
  }

  private List<Edit> edits() {
    List<Edit> edits = new ArrayList<>();
    edits.add(edit(""));
    for (int n = 2; fields.has("find-" + n); n++) {
      edits.add(edit("-" + n));
    }
    return edits;
  }

  private Edit edit(String number) {
    String find = fields.take("find" + number);
    String replace = fields.takeIfThere("replace" + number);
    if (replace == null) {
      throw broken("'replace" + number + "' is missing");
    }
    return new Edit(find, replace);
  }

  private Budget budget(String value) {
    return Budget.parse(value)
        .orElseThrow(() -> broken("'seeds' is neither a number nor 'none, because ...': " + value));
  }

  private static List<String> list(String value) {
    return List.of(value.strip().split("\\s*,\\s*"));
  }

  private BrokenBugException broken(String problem) {
    return new BrokenBugException(path, problem);
  }
}
