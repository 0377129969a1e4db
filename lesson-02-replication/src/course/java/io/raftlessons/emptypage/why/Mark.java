package io.raftlessons.emptypage.why;

import io.raftlessons.emptypage.cost.Cost;
import io.raftlessons.emptypage.lab.Variant;
import java.util.List;
import java.util.Optional;

/**
 * The explanation of one line of a solution. A line with several rules has several marks.
 *
 * @param id a name of letters, digits and hyphens that is unique in a step. A mark keeps its id in
 *     all later steps
 * @param step the step whose solution the variant changes. It is an earlier step if the line has
 *     inherited the mark
 * @param file the path of the file with the line, from the root of the repository
 * @param line the number of the line in that file, from 1
 * @param sentence the rule or the reason, as plain text
 * @param diff the variant's change with the lines around it. Each line begins with "-", "+" or a
 *     space, or is "..." for a gap. Empty without a variant
 * @param realBugs the issues of real projects that the variant names
 * @param variant the changed solution; always present for a rule and for speed
 * @param cost the row of the table of costs that the line keeps low; present only for speed
 */
public record Mark(
    String id,
    int step,
    String file,
    int line,
    String sentence,
    List<String> diff,
    List<RealBug> realBugs,
    Optional<Variant> variant,
    Optional<Cost> cost) {
  /** The evidence that a mark offers. */
  public enum Kind {
    /** A story shows what goes wrong without the line. */
    RULE,
    /** A row of the table of costs is higher without the line. */
    SPEED,
    /** The line is plain mechanics, or its removal does no harm. */
    REASON
  }

  public Kind kind() {
    if (cost.isPresent()) {
      return Kind.SPEED;
    }
    return variant.filter(wrong -> wrong.failedStage() > 0).isPresent() ? Kind.RULE : Kind.REASON;
  }

  /** Returns the lines that the variant removes or changes. */
  public List<String> before() {
    return changed("-");
  }

  /** Returns the lines that the variant has instead. */
  public List<String> after() {
    return changed("+");
  }

  private List<String> changed(String sign) {
    return diff.stream()
        .filter(text -> text.startsWith(sign))
        .map(text -> text.substring(1))
        .toList();
  }

  /** Returns this mark on another line, which may belong to a later step. */
  Mark movedTo(String newId, String newFile, int newLine) {
    return new Mark(newId, step, newFile, newLine, sentence, diff, realBugs, variant, cost);
  }
}
