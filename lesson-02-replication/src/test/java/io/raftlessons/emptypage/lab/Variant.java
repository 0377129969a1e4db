package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A solution that differs from PlainRaft in a few places. The file {@code right.txt} describes the
 * format.
 *
 * @param failedStage the stage that this variant must fail or lose points in; 0 for a right design
 * @param onlyCostsTime whether the variant passes that stage, and loses a few points
 */
public record Variant(String name, int failedStage, boolean onlyCostsTime, List<Edit> edits) {
  public record Edit(String find, String replace) {}

  /** The directory of lesson 2, as the tests of any lesson reach it. */
  private static final Path LESSON = Path.of("../lesson-02-replication");

  static final Path PLAIN_RAFT =
      LESSON.resolve("src/main/java/io/raftlessons/emptypage/PlainRaft.java");

  private static final Pattern EDIT = Pattern.compile("(?m)((?:^-.*\n)+)((?:^\\+.*\n)+)");
  private static final Pattern STAGE = Pattern.compile("(?m)^(fails|costs time in) stage (\\d)$");

  /** Returns the right and the harmless variants, and then the wrong ones. */
  public static List<Variant> all() throws IOException {
    Map<String, Variant> variants = new LinkedHashMap<>();
    for (String file : List.of("right.txt", "harmless.txt", "wrong.txt")) {
      String text = TextFile.readString(LESSON.resolve("src/test/resources/emptypage/" + file));
      Stream.of(text.split("(?m)^== ", -1))
          .skip(1)
          .map(block -> parse(block, variants))
          .forEach(variant -> variants.put(variant.name(), variant));
    }
    return List.copyOf(variants.values());
  }

  private static Variant parse(String block, Map<String, Variant> earlier) {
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
      return new Variant(names.get(0), 0, false, edits);
    }
    int failedStage = Integer.parseInt(stage.group(2));
    return new Variant(names.get(0), failedStage, !stage.group(1).equals("fails"), edits);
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

  /** Returns the source code, in which the class has another name. */
  public String source(String className) throws IOException {
    String source = oneLine(TextFile.readString(PLAIN_RAFT));
    for (Edit edit : edits) {
      assertThat(source).as("the source of " + name).containsOnlyOnce(edit.find());
      source = source.replace(edit.find(), edit.replace());
    }
    return source.replace("PlainRaft", className);
  }

  @Override
  public String toString() {
    return name;
  }
}
