package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.TextFile;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.steps.ChapterStep;
import io.raftlessons.course.steps.StepResult;
import io.raftlessons.course.steps.StepResult.State;
import io.raftlessons.emptypage.check.Checker;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.steps.ChapterChecks;
import io.raftlessons.emptypage.steps.StepCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the steps of a lesson's class on our solution after each step, on all right designs, and on
 * the mistakes in the lesson's list of rules. {@code rules/figure_2.txt} describes that list.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class StepsContract {
  /**
   * A variant that lacks a rule.
   *
   * @param check the step in which a student makes the mistake, such as "step-4.2", or a stage
   * @param shownIn the step whose check must notice the mistake: that step, or an earlier one
   */
  protected record Mistake(String rule, String check, String shownIn, Variant variant) {}

  private static final Pattern CITATION = Pattern.compile("rules? (\\d[^)]*)\\)");
  private static final Pattern RANGE = Pattern.compile("(\\d+)(?: to (\\d+))?");

  private final RaftLesson lesson;
  private final List<StepCheck> checks = new ArrayList<>();
  private final List<Variant> variants;
  private final List<Mistake> mistakes;
  private final Map<String, byte[]> classes;

  protected StepsContract(RaftLesson lesson) throws IOException {
    this.lesson = lesson;
    for (Goal goal : lesson.goals()) {
      if (RaftLesson.of(goal) == lesson) {
        checks.addAll(ChapterChecks.of(goal));
      }
    }
    variants = lesson == RaftLesson.FIGURE_2 ? Variant.all() : Variant.of(lesson);
    mistakes = readMistakes();
    classes = new HashMap<>(Variant.compile(rightDesigns().toList()));
    Map<String, String> sources = new TreeMap<>();
    for (ChapterStep step : steps()) {
      List<String> files = OurSteps.filesAfter(step);
      addSources(className("right", step), files, sources);
      String lines = String.join("\n", files.stream().map(Variant::oneLine).toList());
      for (Mistake mistake : mistakes) {
        if (mistake.check().equals(step.id())) {
          List<String> edited = mistake.variant().edit(lines).lines().toList();
          addSources(className(mistake.variant().name(), step), edited, sources);
        }
      }
    }
    try (MutantCompiler compiler = new MutantCompiler()) {
      classes.putAll(compiler.compile(sources, IllegalStateException::new));
    }
  }

  /**
   * Returns the right designs that leave out a rule of a chapter, so that only the stage passes.
   */
  protected Set<String> designsWithOtherRules() {
    return Set.of();
  }

  protected List<ChapterStep> steps() {
    return checks.stream().map(StepCheck::step).toList();
  }

  protected Stream<Variant> rightDesigns() {
    return variants.stream().filter(variant -> variant.failedStage() == 0);
  }

  protected List<Mistake> mistakes() {
    return mistakes;
  }

  @ParameterizedTest
  @MethodSource("steps")
  protected void ourSolutionAfterAStepPassesExactlyTheStepsSoFar(ChapterStep step) {
    Implementation solution = load(className("right", step));
    Optional<ChapterStep> next = steps().stream().skip(steps().indexOf(step) + 1L).findFirst();

    List<StepResult> results = checks.stream().map(check -> check.run(solution)).toList();

    Optional<StepResult> open =
        results.stream().filter(result -> result.state() != State.PASSED).findFirst();
    assertThat(open.map(StepResult::step)).as("%s", open).isEqualTo(next);
    if (open.isPresent() && open.get().state() == State.NEXT) {
      assertThat(Checker.check(solution, OurSteps.goalOf(open.get().step())).passed())
          .as("a stage that passes would hide the next step")
          .isFalse();
    }
  }

  @ParameterizedTest
  @MethodSource("steps")
  protected void stepHasAHeadingAndOurLinesAsItsLastHint(ChapterStep step) throws IOException {
    String chapter = TextFile.readString(Variant.ROOT.resolve(step.chapter().path()));

    assertThat(chapter.lines()).contains("### Step " + step.number() + ": " + step.title());
    assertThat(OurSteps.hints(step)).hasSize(3).last().asString().contains("\n+  ");
  }

  @ParameterizedTest
  @MethodSource("rightDesigns")
  protected void rightDesignLacksNoStep(Variant design) {
    if (designsWithOtherRules().contains(design.name())) {
      assertOnlyTheStagePasses(design.load(classes));
    } else {
      assertThat(nextStep(design.load(classes))).isEmpty();
    }
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  protected void mistakeShowsInItsCheck(Mistake mistake) {
    Optional<ChapterStep> step =
        steps().stream().filter(each -> each.id().equals(mistake.check())).findAny();
    if (step.isPresent()) {
      StepCheck check =
          checks.stream()
              .filter(each -> each.step().id().equals(mistake.shownIn()))
              .findAny()
              .orElseThrow();
      StepResult result = check.run(load(className(mistake.variant().name(), step.get())));
      assertThat(result.state()).isEqualTo(State.NEXT);
      assertCitesNoOtherRule(String.join("\n", result.details()), mistake);
    } else {
      assertThat(variants).as("the variants that test the stages").contains(mistake.variant());
      assertThat(mistake.check()).isEqualTo("stage-" + mistake.variant().failedStage());
    }
  }

  /**
   * Fails if a report cites rules of the chapter by their numbers, but not the broken one. An
   * exception may have any rule, because it ends the first script that runs the faulty line.
   */
  private static void assertCitesNoOtherRule(String report, Mistake mistake) {
    Matcher citation = CITATION.matcher(report);
    List<Integer> broken = numbersIn(mistake.rule().replaceFirst("(^[^:]*$)|:.*", ""));
    if (citation.find() && !broken.isEmpty() && !report.contains(" throws in ")) {
      assertThat(numbersIn(citation.group(1))).as(report).containsAnyElementsOf(broken);
    }
  }

  /** Returns the numbers in a text such as "leaders 4", "1 and 5" or "1 to 3". */
  private static List<Integer> numbersIn(String text) {
    List<Integer> numbers = new ArrayList<>();
    for (Matcher range = RANGE.matcher(text); range.find(); ) {
      String last = range.group(2) == null ? range.group(1) : range.group(2);
      IntStream.rangeClosed(Integer.parseInt(range.group(1)), Integer.parseInt(last))
          .forEach(numbers::add);
    }
    return numbers;
  }

  protected void assertOnlyTheStagePasses(Implementation design) {
    Goal goal = OurSteps.goalOf(nextStep(design).orElseThrow().step());
    assertThat(StepCheck.runAll(design, Checker.check(design, goal)))
        .noneMatch(result -> result.state() == State.NEXT);
  }

  /** Returns the first step whose scripts do not pass, whatever the stage says. */
  protected Optional<StepResult> nextStep(Implementation solution) {
    return checks.stream()
        .map(check -> check.run(solution))
        .filter(result -> result.state() == State.NEXT)
        .findFirst();
  }

  private List<Mistake> readMistakes() throws IOException {
    String name = "rules/" + lesson.name().toLowerCase(Locale.ROOT) + ".txt";
    Path file = Variant.directory(lesson.number()).resolve(name);
    List<String> blocks = List.of(TextFile.readString(file).split("(?m)^== "));
    Map<String, Variant> known = new HashMap<>();
    variants.forEach(variant -> known.put(variant.name(), variant));
    for (String block : blocks.subList(1, blocks.size())) {
      Variant variant = Variant.parse(lesson, block, known);
      known.put(variant.name(), variant);
    }
    List<Mistake> found = new ArrayList<>();
    for (String row : blocks.get(0).lines().filter(line -> line.matches("[^#].*")).toList()) {
      String[] cells = row.split(" *\\| *");
      String[] ids = cells[1].split(" reopens ");
      for (String variant : cells[2].split(" +")) {
        assertThat(known.get(variant)).as("the variant %s of %s", variant, name).isNotNull();
        found.add(new Mistake(cells[0], ids[0], ids[ids.length - 1], known.get(variant)));
      }
    }
    return found;
  }

  private static String className(String variant, ChapterStep step) {
    return variant + step.chapter() + step.number();
  }

  private void addSources(String prefix, List<String> files, Map<String, String> sources) {
    for (int i = 0; i < files.size(); i++) {
      String type = lesson.classes().get(i);
      String source =
          files.get(i).replaceFirst("package .*?;", "package " + lesson.packageName() + ";");
      sources.put(prefix + type + ".java", source.replace("Plain" + type, prefix + type));
    }
  }

  private Implementation load(String prefix) {
    String name = lesson.packageName() + "." + prefix;
    return new RaftClass(lesson, name + lesson.classes().get(0), name + "Store", classes)
        .implementation();
  }
}
