package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.TextFile;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.emptypage.check.Implementation;
import java.io.IOException;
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
 */
public record Variant(
    RaftLesson lesson, String name, int failedStage, boolean onlyCostsTime, List<Edit> edits) {
  public record Edit(String find, String replace) {}

  /** The directory of lesson 2, as the tests of any lesson reach it. */
  private static final Path LESSON = Path.of("../lesson-02-replication");

  static final Path PLAIN_RAFT =
      LESSON.resolve("src/main/java/io/raftlessons/emptypage/PlainRaft.java");

  private static final Pattern EDIT = Pattern.compile("(?m)((?:^-.*\n)+)((?:^\\+.*\n)+)");
  private static final Pattern STAGE = Pattern.compile("(?m)^(fails|costs time in) stage (\\d)$");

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
      String text = TextFile.readString(LESSON.resolve("src/test/resources/emptypage/" + file));
      for (String block : Stream.of(text.split("(?m)^== ", -1)).skip(1).toList()) {
        Variant variant = parse(lesson, block, known);
        known.put(variant.name(), variant);
        variants.add(variant);
      }
    }
    return List.copyOf(variants);
  }

  private static Variant parse(RaftLesson lesson, String block, Map<String, Variant> earlier) {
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
    Matcher stage = STAGE.matcher(block);
    if (!stage.find()) {
      return new Variant(lesson, names.get(0), 0, false, edits);
    }
    int failedStage = Integer.parseInt(stage.group(2));
    return new Variant(lesson, names.get(0), failedStage, !stage.group(1).equals("fails"), edits);
  }

  /** Returns the expected verdict in the words of {@code figure2.txt}. */
  String verdict() {
    if (failedStage == 0) {
      return "passes";
    }
    return (onlyCostsTime ? "costs time in" : "fails") + " stage " + failedStage;
  }

  private static String oneLine(String code) {
    return code.replaceAll("(?s)/\\*.*?\\*/|//[^\n]*", "").replaceAll("\\s+", " ").strip();
  }

  String source() throws IOException {
    return source(name);
  }

  /** Returns the source code of the server, in which the class has another name. */
  public String source(String className) throws IOException {
    return editedLines().get(0).replace("PlainRaft", className);
  }

  /** Returns the variant as a student's files, by their paths below the source root. */
  public Map<String, String> studentFiles() throws IOException {
    Map<String, String> files = new TreeMap<>();
    files.put(lesson.packagePath() + "/MyRaft.java", source("MyRaft"));
    if (lesson.hasStore()) {
      String store = editedLines().get(1).replace("PlainStore", "MyStore");
      files.put(lesson.packagePath() + "/MyStore.java", store);
    }
    return files;
  }

  /** Returns the edited server, and in lesson 5 also the edited store, each as one line. */
  private List<String> editedLines() throws IOException {
    Path directory = Path.of("..", lesson.directory(), "src/main/java", lesson.packagePath());
    String source = oneLine(TextFile.readString(directory.resolve("PlainRaft.java")));
    if (lesson.hasStore()) {
      source += "\n" + oneLine(TextFile.readString(directory.resolve("PlainStore.java")));
    }
    for (Edit edit : edits) {
      assertThat(source).as("the source of " + name).containsOnlyOnce(edit.find());
      source = source.replace(edit.find(), edit.replace());
    }
    return source.lines().toList();
  }

  /** Compiles variants in one run of the compiler, and returns the class files by name. */
  static Map<String, byte[]> compile(List<Variant> variants) throws IOException {
    Map<String, String> sources = new TreeMap<>();
    for (Variant variant : variants) {
      String path = variant.lesson.packagePath() + "/" + variant.name;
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
  Implementation load(Map<String, byte[]> classes) {
    String raft = lesson.packageName() + "." + name;
    return new RaftClass(lesson, raft, raft + "Store", classes).implementation();
  }

  @Override
  public String toString() {
    return lesson == RaftLesson.FIGURE_2 ? name : name + " in lesson " + lesson.number();
  }
}
