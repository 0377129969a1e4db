package io.raftlessons.emptypage.why;

import static java.util.stream.Collectors.joining;

import io.raftlessons.course.TextFile;
import io.raftlessons.emptypage.cost.Cost;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.Variant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the marks of one chapter of a step, and adds those that its lines inherit. */
final class StepReader {
  private record Place(SolutionFile file, int line) {
    /** Compares the code some lines below two places. */
    boolean hasCodeOf(Place other, int below) {
      return code(below).equals(other.code(below));
    }

    /** Ignores that the index of the last entry has another name from step 4 on. */
    private String code(int below) {
      return file.code(line + below).replace("lastIndex()", "log.size()");
    }
  }

  private static final Pattern AT = Pattern.compile("(?m)^at (\\w+): (.*)$");
  private static final Pattern COST = Pattern.compile("(?m)^cost: (\\w+)$");

  private final int number;
  private final RaftLesson part;
  private final List<Step> earlier;
  private final List<SolutionFile> files = new ArrayList<>();
  private final Map<String, Variant> variants = new HashMap<>();
  private final Map<String, Mark> marks = new LinkedHashMap<>();

  /**
   * Creates the reader of a chapter.
   *
   * @param earlier the steps from which the chapter's solution has grown
   */
  StepReader(int number, RaftLesson part, List<Step> earlier) {
    this.number = number;
    this.part = part;
    this.earlier = earlier;
  }

  Step read() throws IOException {
    for (Path file : Variant.solutionFiles(part, number)) {
      files.add(new SolutionFile(Variant.fromRoot(file), TextFile.readLines(file)));
    }
    for (Variant variant : number <= 2 ? Variant.all() : Variant.of(part)) {
      variants.put(variant.name(), variant);
    }
    if (!earlier.isEmpty()) {
      inherit(earlier.get(earlier.size() - 1));
    }
    String text = TextFile.readString(Variant.directory(number).resolve(marksFile()));
    Stream.of(text.split("(?m)^== ", -1)).skip(1).forEach(this::add);
    Comparator<Mark> order = Comparator.comparing(Mark::file).thenComparingInt(Mark::line);
    return new Step(number, List.copyOf(files), marks.values().stream().sorted(order).toList());
  }

  private String marksFile() {
    return "why/"
        + (part.hasRaft() ? "step" + number : part.name().toLowerCase(Locale.ROOT))
        + ".txt";
  }

  /** Copies each mark whose line this step keeps in a method of the same name. */
  private void inherit(Step previous) {
    for (Mark mark : previous.marks()) {
      SolutionFile old = previous.fileOf(mark);
      Place was = new Place(old, mark.line());
      List<Place> kept =
          linesOf(old.method(mark.line())).filter(place -> place.hasCodeOf(was, 0)).toList();
      if (kept.size() > 1) {
        kept = kept.stream().filter(place -> place.hasCodeOf(was, 1)).toList();
      }
      if (kept.size() == 1) {
        put(mark, mark.id(), kept.get(0));
      }
    }
  }

  private void add(String block) {
    String id = block.lines().findFirst().orElseThrow();
    String sentence =
        block
            .lines()
            .filter(line -> line.startsWith("> "))
            .map(line -> line.substring(2))
            .collect(joining(" "));
    List<Place> places =
        AT.matcher(block).results().map(at -> find(id, at.group(1), at.group(2))).toList();
    Mark mark = sentence.isEmpty() ? earlierMark(id) : newMark(id, sentence, block);
    if (places.isEmpty() && mark.line() > 0 && mark.step() == number) {
      marks.put(id, mark);
    } else if (places.isEmpty()) {
      throw broken(id, "needs a line 'at METHOD: CODE'");
    }
    for (int i = 0; i < places.size(); i++) {
      put(mark, i == 0 ? id : id + "-" + (i + 1), places.get(i));
    }
  }

  private Mark earlierMark(String id) {
    return earlier.stream()
        .flatMap(step -> step.marks().stream())
        .filter(mark -> mark.id().equals(id))
        .reduce((first, later) -> later)
        .orElseThrow(() -> broken(id, "needs a sentence, because no earlier step has this mark"));
  }

  /** Returns a mark on the first line that its variant changes, or on line 0 without a variant. */
  private Mark newMark(String id, String sentence, String block) {
    Variant own = Variant.parse(part, block, Map.of());
    Optional<Variant> variant =
        Optional.ofNullable(own.edits().isEmpty() ? variants.get(id) : own)
            .map(found -> found.inStep(number));
    Optional<Cost> cost =
        COST.matcher(block)
            .results()
            .findAny()
            .map(row -> Cost.valueOf(row.group(1).toUpperCase(Locale.ROOT)));
    List<String> diff = new ArrayList<>();
    Place place = new Place(files.get(0), 0);
    for (SolutionFile file : files) {
      EditedFile edited = new EditedFile(file, variant.map(Variant::edits).orElse(List.of()));
      if (edited.changedLine() > 0) {
        diff.addAll(edited.diff());
        place = new Place(file, edited.changedLine());
      }
    }
    List<RealBug> bugs =
        RealBug.namedIn(own.comment() + " " + variant.map(Variant::comment).orElse(""));
    return new Mark(
        id,
        number,
        place.file().path(),
        place.line(),
        sentence,
        List.copyOf(diff),
        bugs,
        variant,
        cost);
  }

  private Place find(String id, String method, String code) {
    List<Place> found =
        linesOf(method).filter(place -> place.file().code(place.line()).startsWith(code)).toList();
    if (found.size() != 1) {
      throw broken(
          id,
          String.format(
              Locale.ROOT,
              "needs one line in %s that begins with '%s', but finds %d",
              method,
              code,
              found.size()));
    }
    return found.get(0);
  }

  private Stream<Place> linesOf(String method) {
    return files.stream()
        .flatMap(file -> file.linesOf(method).mapToObj(line -> new Place(file, line)));
  }

  private void put(Mark mark, String id, Place place) {
    marks.put(id, mark.movedTo(id, place.file().path(), place.line()));
  }

  private IllegalStateException broken(String id, String problem) {
    return new IllegalStateException("the mark %s in %s %s".formatted(id, marksFile(), problem));
  }
}
