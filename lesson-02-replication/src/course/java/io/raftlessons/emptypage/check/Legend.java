package io.raftlessons.emptypage.check;

import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Explains the notations that {@link Words} adds from stage 4 on, with examples from the story. */
final class Legend {
  /** A notation. The first group of its pattern is the example. */
  private record Notation(String pattern, String meaning) {}

  private static final String WITH_VOTERS = "\\d+:\\d+\\([s\\d ]*\\)";

  private static final List<Notation> NOTATIONS =
      List.of(
          new Notation(
              "\\[[\\d: ]*?(" + WITH_VOTERS + ")", "is a configuration: index:term(voters)."),
          new Notation(
              "(snapshot " + WITH_VOTERS + " \\+ \\[[^\\]]*\\])",
              "is a snapshot, as last index:term(voters), and the entries after it."),
          new Notation(
              "(snapshot " + WITH_VOTERS + "),",
              "shows the last index:term(voters) of a snapshot."),
          new Notation("(c\\d+ #\\d+)", "is a client and the number of its request."),
          new Notation("(\\(lost\\))", "marks an answer that does not reach its client."));

  private Legend() {}

  /** Returns one line about the notations that occur in a text; empty if none occurs. */
  static Optional<String> of(String text) {
    StringJoiner line = new StringJoiner(" ");
    for (Notation notation : NOTATIONS) {
      Matcher example = Pattern.compile(notation.pattern()).matcher(text);
      if (example.find()) {
        line.add("\"" + example.group(1) + "\" " + notation.meaning());
      }
    }
    return Optional.of(line.toString()).filter(words -> !words.isEmpty());
  }
}
