package io.raftlessons.docs;

import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.steps.ChapterStep;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.lab.OurSteps;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Generates the block below {@code <!-- step 4.2 onAppendEntries store -->}: these members of our
 * solution as it is after this step. The options are those of a {@link CodeSnippet}.
 */
final class StepListing {
  private static final int MAX_LINES = 40;
  private static final Pattern NUMBERED = Pattern.compile("(.+)#([1-9])");
  private static final Pattern JAVADOC_OR_OVERRIDE =
      Pattern.compile("(?ms)^ *(?:/\\*\\*.*?\\*/|@Override)\n");

  private StepListing() {}

  /** Returns the code block with its first and last line. */
  static List<String> generate(Directive directive) throws IOException {
    String label = directive.word(0, "STEP");
    List<String> names = directive.words().subList(1, directive.words().size());
    if (names.isEmpty()) {
      throw new DocsException("name at least one member after step " + label);
    }
    List<JavaSource> files = changedFiles(step(label));
    List<String> members = names.stream().map(name -> member(files, name)).toList();
    List<String> lines = String.join("\n\n", members).lines().toList();

    List<String> block = new ArrayList<>();
    block.add("```java");
    block.addAll(CodeSnippet.excerpt("step " + label, lines, directive, MAX_LINES));
    block.add("```");
    return block;
  }

  static List<ChapterStep> steps() {
    return Stream.concat(
            Stream.of(Goal.values()).flatMap(goal -> OurSteps.of(goal).stream()),
            Stream.of(OwnClass.values()).flatMap(own -> own.steps().stream()))
        .toList();
  }

  private static ChapterStep step(String label) {
    return steps().stream()
        .filter(step -> step.label().equals(label))
        .findFirst()
        .orElseThrow(() -> new DocsException("there is no step " + label));
  }

  /** Returns our files after a step, but only those whose changes the step's third hint shows. */
  private static List<JavaSource> changedFiles(ChapterStep step) throws IOException {
    String changes = OurSteps.hints(step).get(2);
    List<JavaSource> files = new ArrayList<>();
    for (String text : OurSteps.filesAfter(step)) {
      JavaSource file = JavaSource.ofText(JAVADOC_OR_OVERRIDE.matcher(text).replaceAll(""));
      if (changes.contains(file.typeName().replace("Plain", "My") + ".java")) {
        files.add(file);
      }
    }
    return files;
  }

  /** Returns the text of a member. As in the files of the steps, overloads count from 1. */
  private static String member(List<JavaSource> files, String numberedName) {
    Matcher numbered = NUMBERED.matcher(numberedName);
    String name = numbered.matches() ? numbered.group(1) : numberedName;
    int position = numbered.matches() ? Integer.parseInt(numbered.group(2)) : 1;
    return files.stream()
        .flatMap(file -> file.textsOf(name).stream())
        .skip(position - 1)
        .findFirst()
        .orElseThrow(
            () -> new DocsException("our solution has no " + numberedName + " after this step"));
  }
}
