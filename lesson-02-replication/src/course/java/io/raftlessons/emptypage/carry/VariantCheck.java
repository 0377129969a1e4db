package io.raftlessons.emptypage.carry;

import io.raftlessons.course.TextFile;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.emptypage.lab.Variant;
import io.raftlessons.emptypage.why.Walkthrough;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Finds the variants and marks that do not fit our solutions. It runs no variant. */
final class VariantCheck {
  static final int STEPS = 5;

  private VariantCheck() {}

  /** Returns the files below {@link Variant#directory} that quote the solution of a step. */
  static List<String> files(int step) {
    return switch (step) {
      case 1 -> List.of(marks(step));
      case 2 -> List.of("right.txt", "harmless.txt", "wrong.txt", marks(step));
      default ->
          List.of(Variant.lessonOf(step).name().toLowerCase(Locale.ROOT) + ".txt", marks(step));
    };
  }

  private static String marks(int step) {
    return "why/step" + step + ".txt";
  }

  /** Checks all steps, and returns a message for each problem. */
  static List<String> problems(PrintStream progress) throws IOException {
    List<String> problems = new ArrayList<>();
    for (int step = 1; step <= STEPS; step++) {
      progress.printf(
          Locale.ROOT, "Compiling the copies and variants of lesson %d of %d%n", step, STEPS);
      List<String> ofSolution = errorsOfCopies(step);
      problems.addAll(ofSolution);
      if (ofSolution.isEmpty()) { // Otherwise each variant would repeat the solution's error.
        problems.addAll(problems(variantsOfMarks(step)));
        if (step > 1) {
          problems.addAll(problems(step == 2 ? Variant.all() : Variant.of(Variant.lessonOf(step))));
        }
      }
    }
    if (problems.isEmpty()) { // A broken variant also breaks its mark.
      try {
        Walkthrough.read();
      } catch (IllegalStateException brokenMark) {
        problems.add(String.valueOf(brokenMark.getMessage()));
      }
    }
    return problems;
  }

  /** Returns the problems of variants of one step: missing code and errors of the compiler. */
  static List<String> problems(List<Variant> variants) throws IOException {
    List<String> problems = new ArrayList<>();
    List<Variant> applying = new ArrayList<>();
    for (Variant variant : variants) {
      try {
        variant.source(variant.name());
        applying.add(variant);
      } catch (IllegalStateException missingCode) {
        problems.add(String.valueOf(missingCode.getMessage()));
      }
    }
    try {
      if (!applying.isEmpty()) {
        Variant.compile(applying);
      }
    } catch (IllegalStateException errors) {
      problems.add(
          String.format(
              Locale.ROOT,
              "variants of lesson %d do not compile. Each file has the name of its variant:\n%s",
              applying.get(0).step(),
              errors.getMessage()));
    }
    return problems;
  }

  private static List<String> errorsOfCopies(int step) throws IOException {
    Path plain = Variant.solutionFiles(step).get(0);
    Map<String, String> sources = new TreeMap<>();
    for (Path copy : List.of(plain, plain.resolveSibling("TunedRaft.java"))) {
      if (Files.exists(copy)) {
        sources.put(Variant.fromRoot(copy), TextFile.readString(copy));
      }
    }
    try (MutantCompiler compiler = new MutantCompiler()) {
      compiler.compile(sources, IllegalStateException::new);
      return List.of();
    } catch (IllegalStateException errors) {
      return List.of("a copy of lesson " + step + " does not compile:\n" + errors.getMessage());
    }
  }

  private static List<Variant> variantsOfMarks(int step) throws IOException {
    return Stream.of(
            TextFile.readString(Variant.directory(step).resolve(marks(step))).split("(?m)^== "))
        .skip(1)
        .map(block -> Variant.parse(Variant.lessonOf(step), block, Map.of()).inStep(step))
        .filter(variant -> !variant.edits().isEmpty())
        .toList();
  }
}
