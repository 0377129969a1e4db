package io.raftlessons.emptypage.lab;

import static java.util.stream.Collectors.joining;

import io.raftlessons.course.TextFile;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.emptypage.check.Implementation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A solution that differs from our solution of a lesson in a few places. The file {@code right.txt}
 * describes the format.
 *
 * @param failedStage the stage that this variant must fail or lose points in; 0 for a right design
 * @param onlyCostsTime whether the variant passes that stage, and loses a few points
 * @param comment the comment lines of the variant's block, joined by spaces; "" without any
 * @param step the lesson whose solution changes. Lesson 1 is loaded and checked like lesson 2
 */
public record Variant(
    RaftLesson lesson,
    String name,
    int failedStage,
    boolean onlyCostsTime,
    List<Edit> edits,
    String comment,
    int step) {
  public record Edit(String find, String replace) {
    private boolean appliesTo(String source) {
      int first = source.indexOf(find);
      return first >= 0 && first == source.lastIndexOf(find);
    }
  }

  /** The root of the repository: the nearest directory with the Maven wrapper. */
  public static final Path ROOT =
      Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
          .filter(directory -> Files.exists(directory.resolve("mvnw")))
          .findFirst()
          .orElse(Path.of(".."));

  /** The directory of lesson 2's variants, and of the files that concern all lessons. */
  public static final Path DIRECTORY = directory(2);

  static final Path PLAIN_RAFT =
      ROOT.resolve(RaftLesson.FIGURE_2.solutionDirectory()).resolve("PlainRaft.java");

  /** Matches an edit in a file of variants. Its groups are the lines with "-" and with "+". */
  public static final Pattern EDIT = Pattern.compile("(?m)((?:^-.*\n)+)((?:^\\+.*\n)+)");

  private static final Pattern STAGE = Pattern.compile("(?m)^(fails|costs time in) stage (\\d)$");

  public Variant(
      RaftLesson lesson, String name, int failedStage, boolean onlyCostsTime, List<Edit> edits) {
    this(lesson, name, failedStage, onlyCostsTime, edits, "", lesson.number());
  }

  /** Returns the same edits as a variant of another lesson's solution. */
  public Variant inStep(int other) {
    return new Variant(
        lesson.hasRaft() ? lessonOf(other) : lesson,
        name,
        failedStage,
        onlyCostsTime,
        edits,
        comment,
        other);
  }

  /** Returns the lesson that loads and checks the solution of a step from 1 to 5. */
  public static RaftLesson lessonOf(int step) {
    return RaftLesson.numbered(Math.max(step, RaftLesson.FIGURE_2.number()));
  }

  /** Returns the directory with the variants and the marks of a step from 1 to 5. */
  public static Path directory(int step) {
    return ROOT.resolve(lessonOf(step).directory() + "/src/test/resources/emptypage");
  }

  private static String packagePath(int step) {
    return lessonOf(step).packagePath() + (step == 1 ? "/lesson1" : "");
  }

  /** Returns the source files of our Raft of a step: the server, and in lesson 5 also the store. */
  public static List<Path> solutionFiles(int step) {
    return solutionFiles(lessonOf(step), step);
  }

  /** Returns the source files of our solution of a chapter, the main class first. */
  public static List<Path> solutionFiles(RaftLesson lesson, int step) {
    Path directory =
        ROOT.resolve(step == 1 ? RaftLesson.FIRST_SOLUTION_DIRECTORY : lesson.solutionDirectory());
    return lesson.classes().stream()
        .map(type -> directory.resolve("Plain" + type + ".java"))
        .toList();
  }

  /** Returns a path from the root of the repository, with slashes. */
  public static String fromRoot(Path file) {
    return ROOT.relativize(file).toString().replace('\\', '/');
  }

  /** Returns the right and the harmless variants of lesson 2, and then the wrong ones. */
  public static List<Variant> all() throws IOException {
    return read(RaftLesson.FIGURE_2, List.of(), "right.txt", "harmless.txt", "wrong.txt");
  }

  /** Returns our solution of a later lesson, named "plain", and then its variants. */
  public static List<Variant> of(RaftLesson lesson) throws IOException {
    List<Variant> variants = new ArrayList<>();
    variants.add(new Variant(lesson, "plain", 0, false, List.of()));
    variants.addAll(read(lesson, all(), lesson.name().toLowerCase(Locale.ROOT) + ".txt"));
    return variants;
  }

  /** Reads variants, each of which may include those before it and some others. */
  private static List<Variant> read(RaftLesson lesson, List<Variant> others, String... files)
      throws IOException {
    Map<String, Variant> known = new HashMap<>();
    others.forEach(other -> known.put(other.name(), other));
    List<Variant> variants = new ArrayList<>();
    for (String file : files) {
      String text = TextFile.readString(directory(lesson.number()).resolve(file));
      for (String block : Stream.of(text.split("(?m)^== ", -1)).skip(1).toList()) {
        Variant variant = parse(lesson, block, known);
        known.put(variant.name(), variant);
        variants.add(variant);
      }
    }
    return List.copyOf(variants);
  }

  /** Parses the text after a "== ". The block may include the earlier variants by name. */
  public static Variant parse(RaftLesson lesson, String block, Map<String, Variant> earlier) {
    List<String> names = List.of(block.substring(0, block.indexOf('\n')).split(":? "));
    List<Edit> edits = new ArrayList<>();
    names.stream()
        .skip(1)
        .forEach(base -> edits.addAll(Objects.requireNonNull(earlier.get(base), base).edits()));
    for (Matcher edit = EDIT.matcher(block); edit.find(); ) {
      edits.add(
          new Edit(
              oneLine(edit.group(1).replaceAll("(?m)^-", "")),
              oneLine(edit.group(2).replaceAll("(?m)^\\+", ""))));
    }
    String comment =
        block
            .lines()
            .filter(line -> line.startsWith("# "))
            .map(line -> line.substring(2))
            .collect(joining(" "));
    Matcher stage = STAGE.matcher(block);
    if (!stage.find()) {
      return new Variant(lesson, names.get(0), 0, false, edits, comment, lesson.number());
    }
    int failedStage = Integer.parseInt(stage.group(2));
    return new Variant(
        lesson,
        names.get(0),
        failedStage,
        !stage.group(1).equals("fails"),
        edits,
        comment,
        lesson.number());
  }

  /** Returns the expected verdict in the words of {@code figure2.txt}. */
  String verdict() {
    if (failedStage == 0) {
      return "passes";
    }
    return (onlyCostsTime ? "costs time in" : "fails") + " stage " + failedStage;
  }

  /** Returns code as the edits see it: without comments and line breaks. */
  public static String oneLine(String code) {
    return code.replaceAll("(?s)/\\*.*?\\*/|//[^\n]*", "").replaceAll("\\s+", " ").strip();
  }

  String source() throws IOException {
    return source(name);
  }

  /** Returns the source code of the main class, with another name and in the student's package. */
  public String source(String className) throws IOException {
    String source = lesson.inStudentsPackage(editedLines().get(0));
    return source.replace("Plain" + lesson.classes().get(0), className);
  }

  /** Returns the variant as a student's files, by their paths below the source root. */
  public Map<String, String> studentFiles() throws IOException {
    Map<String, String> files = new TreeMap<>();
    files.put(
        lesson.packagePath() + "/" + lesson.mainClass() + ".java", source(lesson.mainClass()));
    if (lesson.hasStore()) {
      String store = editedLines().get(1).replace("PlainStore", "MyStore");
      files.put(lesson.packagePath() + "/MyStore.java", store);
    }
    return files;
  }

  /** Returns whether each edit finds its text exactly once. */
  public boolean applies() throws IOException {
    String source = solutionLines();
    for (Edit edit : edits) {
      if (!edit.appliesTo(source)) {
        return false;
      }
      source = source.replace(edit.find(), edit.replace());
    }
    return true;
  }

  /** Returns our solution with one line for each file. */
  private String solutionLines() throws IOException {
    List<String> files = new ArrayList<>();
    for (Path file : solutionFiles(lesson, step)) {
      files.add(oneLine(TextFile.readString(file)));
    }
    return String.join("\n", files);
  }

  /** Returns the edited main class, and in lesson 5 also the edited store, each as one line. */
  private List<String> editedLines() throws IOException {
    return edit(solutionLines()).lines().toList();
  }

  /** Applies the edits to code in the form of {@link #oneLine}. */
  public String edit(String source) {
    for (Edit edit : edits) {
      if (!edit.appliesTo(source)) {
        throw new IllegalStateException(
            "the variant %s needs a solution that contains '%s' exactly once"
                .formatted(this, edit.find()));
      }
      source = source.replace(edit.find(), edit.replace());
    }
    return source;
  }

  /** Compiles variants in one run of the compiler, and returns the class files by name. */
  public static Map<String, byte[]> compile(List<Variant> variants) throws IOException {
    Map<String, String> sources = new TreeMap<>();
    for (Variant variant : variants) {
      String path = packagePath(variant.step) + "/" + variant.name;
      sources.put(path + ".java", variant.source());
      if (variant.lesson.hasStore()) {
        String store = variant.editedLines().get(1);
        sources.put(path + "Store.java", store.replace("PlainStore", variant.name + "Store"));
      }
    }
    try (MutantCompiler compiler = new MutantCompiler()) {
      return compiler.compile(sources, IllegalStateException::new);
    }
  }

  /** Loads this variant from the result of {@link #compile}. */
  public Implementation load(Map<String, byte[]> classes) {
    String raft = packagePath(step).replace('/', '.') + "." + name;
    return new RaftClass(lesson, raft, raft + "Store", classes).implementation();
  }

  @Override
  public String toString() {
    if (!lesson.hasRaft()) {
      return name + " in stage " + lesson.goals().get(0).number();
    }
    return step == 2 ? name : name + " in lesson " + step;
  }
}
