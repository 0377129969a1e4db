package io.raftlessons.course.lab.launcher;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Translates the many ways to type a command into the one that all other classes read. A verb of
 * both tracks comes first, as in {@code watch raft 2}. A verb of the student's own Raft follows the
 * word "raft", as in {@code raft story 2}.
 */
public final class CommandWords {
  static final String RAFT = "raft";

  /** The word for the ticket shop, which the student writes after the last chapter. */
  static final String PROJECT = "project";

  /** The words that name a class of the student. */
  static final List<String> SUBJECTS =
      List.of(RAFT, "network", "storage", "snapshot-file", PROJECT);

  /** The verbs that only the student's own Raft has, and that therefore need no subject. */
  static final List<String> RAFT_VERBS =
      List.of("run", "skip", "story", "harm", "replay", "diff", "why", "costs", "tuned", "carry");

  /** The verbs that take a subject or an exercise. */
  private static final List<String> SHARED_VERBS =
      List.of("watch", "debug", "hint", "play", "start", "solution", "test");

  /** All words with which a user's command can begin, except numbers and the names of tests. */
  static final List<String> COMMANDS =
      Stream.of(
              SUBJECTS,
              RAFT_VERBS,
              SHARED_VERBS,
              List.of("help", "restore", "bug", "hunt", "trace", "reference"),
              List.of("grade", "gradescope", "zoo", "matrix"))
          .flatMap(List::stream)
          .toList();

  private CommandWords() {}

  /** Returns the standard form of typed words. Words that are not understood stay as they are. */
  public static List<String> standard(List<String> typed) {
    List<String> words = new ArrayList<>(typed);
    if (words.isEmpty()) {
      return words;
    }
    words.set(0, subjectOfClass(words.get(0)));
    moveVerbToFront(words);
    String first = words.get(0);
    List<String> rest = words.subList(1, words.size());
    if (SHARED_VERBS.contains(first) && !rest.isEmpty()) {
      return ofSharedVerb(first, rest);
    }
    if (RAFT_VERBS.contains(first)) {
      boolean namesRaft = !rest.isEmpty() && subjectOfClass(rest.get(0)).equals(RAFT);
      return join(List.of(RAFT, first), rest.subList(namesRaft ? 1 : 0, rest.size()));
    }
    return switch (first) {
      case "help" -> rest.isEmpty() ? words : join(standard(rest), List.of("--help"));
      case "--deep" -> join(List.of(RAFT), words);
      default -> words;
    };
  }

  private static List<String> ofSharedVerb(String verb, List<String> rest) {
    String target = subjectOfClass(rest.get(0));
    List<String> arguments = rest.subList(1, rest.size());
    List<String> withoutVerb = join(List.of(target), arguments);
    if (verb.equals("watch") || verb.equals("debug")) {
      return join(List.of(verb), standard(withoutVerb));
    }
    if (verb.equals("test") && isSubjectOrNumber(target)) {
      return withoutVerb;
    }
    if (verb.equals("start") && (target.equals(RAFT) || target.equals("--reference"))) {
      return join(List.of(RAFT, verb), target.equals(RAFT) ? arguments : rest);
    }
    return join(List.of(verb), withoutVerb);
  }

  /** Moves a verb that follows a subject or a number, also if it is typed as an option. */
  private static void moveVerbToFront(List<String> words) {
    int index = (int) words.stream().takeWhile(CommandWords::isSubjectOrNumber).count();
    if (index < words.size()) {
      String verb = words.get(index).replaceFirst("^--", "");
      if (SHARED_VERBS.contains(verb) || RAFT_VERBS.contains(verb) || verb.equals("restore")) {
        words.set(index, verb);
        Collections.rotate(words.subList(0, index + 1), 1);
      }
    }
  }

  static boolean isSubjectOrNumber(String word) {
    return SUBJECTS.contains(word) || word.matches("\\d+(\\.\\d+)?");
  }

  /** Returns the subject for a name such as {@code MyRaft.java}, or else the word itself. */
  private static String subjectOfClass(String word) {
    String name = word.toLowerCase(Locale.ROOT).replaceAll("^(.*/)?my|\\.java$", "");
    return SUBJECTS.stream()
        .filter(subject -> subject.replace("-", "").equals(name))
        .findFirst()
        .orElse(word);
  }

  private static List<String> join(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
