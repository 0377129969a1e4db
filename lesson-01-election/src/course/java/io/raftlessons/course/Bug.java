package io.raftlessons.course;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;

/**
 * A known bug. Such a bug consists of edits to one source file of the reference, and names the
 * tests that must detect it.
 *
 * @param bugFile the file that describes the bug
 * @param rule the section of the paper or of the thesis that the bug violates
 * @param shippedIn the product that had the same bug, or the source that reports it
 * @param related reports of similar bugs, whose cause or place differs; empty if there are none
 * @param file the source file, below {@code src/main/java/io/raftlessons/}
 * @param expect the tests that must fail, as {@code package.Class#method} below {@code
 *     io.raftlessons.}
 * @param also other ids of the same bug
 * @param budget the number of seeds within which the simulation must detect the bug
 * @param text explains the bug to students
 */
public record Bug(
    Path bugFile,
    String id,
    String title,
    String rule,
    String shippedIn,
    String related,
    String file,
    List<Edit> edits,
    List<String> expect,
    List<String> also,
    Budget budget,
    String text) {
  /**
   * An edit that replaces the text {@code find} by {@code replace}. The text must occur exactly
   * once in the source file. Comments and white space may differ, so that an instructor's bug still
   * matches after an update that rewords them. If the code occurs at several places, the edit
   * applies to the place with the most similar comments.
   */
  public record Edit(String find, String replace) {}

  /**
   * If an edit's code occurs at several places, the comments at one place must share this many more
   * words with the edit than those at any other place. A single word may be shared by chance.
   */
  private static final int CLEAR_LEAD = 2;

  public Bug {
    edits = List.copyOf(edits);
    expect = List.copyOf(expect);
    also = List.copyOf(also);
  }

  /** Returns the id, title, rule and sources. Related reports have a line of their own. */
  public String heading() {
    String heading = id + ": " + title + " (" + rule + "; seen in " + shippedIn + ")";
    return related.isEmpty() ? heading : heading + "\nRelated, but not the same bug: " + related;
  }

  /** Returns whether a name is one of the bug's ids. */
  public boolean isNamed(String name) {
    return id.equals(name) || also.contains(name);
  }

  /**
   * Returns the source code with the bug in it. The edits are applied one after the other.
   *
   * @throws BrokenBugException if the text of an edit does not occur exactly once, or if the edits
   *     change nothing
   */
  public String mutate(String source) {
    String mutant = source;
    for (Edit edit : edits) {
      mutant =
          places(mutant, edit.find()).size() == 1
              ? mutant.replace(edit.find(), edit.replace())
              : applyIgnoringComments(edit, mutant);
    }
    if (mutant.equals(source)) {
      throw new BrokenBugException(bugFile, "the edits change nothing in " + file);
    }
    return mutant;
  }

  private String applyIgnoringComments(Edit edit, String source) {
    BareCode code = BareCode.of(source);
    String find = BareCode.of(edit.find()).text();
    List<Integer> places = find.isEmpty() ? List.of() : places(code.text(), find);
    List<Integer> best =
        withClosestComments(places, edit.find(), at -> code.lines(at, at + find.length()));
    if (best.size() != 1) {
      int matches = (find.isEmpty() ? places(source, edit.find()) : places).size();
      throw new BrokenBugException(
          bugFile,
          "matches "
              + matches
              + " times in "
              + file
              + " instead of once: "
              + edit.find()
              + "\nCopy enough lines of code from that file into 'find' and 'replace' to name one place without its comments.");
    }
    int at = best.get(0);
    return source.substring(0, code.start(at))
        + BareCode.trim(edit.replace())
        + source.substring(code.end(at + find.length()));
  }

  /**
   * Returns the places whose comments share the most words with the comments in {@code find},
   * including places that are less than {@link #CLEAR_LEAD} words behind the best one.
   */
  private static List<Integer> withClosestComments(
      List<Integer> places, String find, IntFunction<String> linesAt) {
    Set<String> wanted = BareCode.commentWords(find);
    ToLongFunction<Integer> shared =
        at -> BareCode.commentWords(linesAt.apply(at)).stream().filter(wanted::contains).count();
    long most = places.stream().mapToLong(shared).max().orElse(0);
    return places.stream().filter(at -> most - shared.applyAsLong(at) < CLEAR_LEAD).toList();
  }

  private static List<Integer> places(String text, String part) {
    List<Integer> places = new ArrayList<>();
    for (int at = text.indexOf(part); at >= 0; at = text.indexOf(part, at + 1)) {
      places.add(at);
    }
    return places;
  }
}
