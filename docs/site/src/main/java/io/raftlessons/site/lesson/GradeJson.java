package io.raftlessons.site.lesson;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.grading.GradeReport;
import io.raftlessons.course.grading.Score;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Turns a report into the data that the page shows. Only the field {@code report} names commands of
 * {@code ./lab}, because the page has buttons for them.
 */
final class GradeJson {
  /** How many failed tests get their trace page and their play. */
  private static final int WITH_PAGES = 3;

  private static final Pattern STUDENTS_LINE = Pattern.compile("in (My\\w+\\.java), line (\\d+)");
  private static final Pattern BY_HAND = Pattern.compile("continue by hand: \\./lab play (\\S+)");

  private final List<String> files;

  /**
   * Creates the writer for a student's files.
   *
   * @param files the paths of these files
   */
  GradeJson(List<String> files) {
    this.files = files;
  }

  /** Returns the result of a grading that could not start. */
  Map<String, Object> refused(String reason) {
    return withoutPages(GradeReport.ofText(false, reason.lines().toList()));
  }

  /** Returns the result with the trace pages and the plays of the first failed tests. */
  Map<String, Object> withPages(GradeReport report) throws IOException {
    List<Object> red = new ArrayList<>();
    int pages = 0;
    for (GradeReport.Red test : report.red()) {
      Map<String, Object> data = red(test);
      if (!test.grade().trace().isEmpty() && pages++ < WITH_PAGES) {
        data.put("trace", Files.readString(Path.of(test.grade().trace())));
        Matcher script = BY_HAND.matcher(test.grade().why());
        if (script.find()) {
          Path file =
              Lesson.current()
                  .directory()
                  .resolve("src/test/scripts/" + script.group(1) + ".script");
          StudentPlay.start(Files.readString(file)).ifPresent(play -> data.put("play", play));
        }
      }
      red.add(data);
    }
    return result(report, red);
  }

  /** Returns the result without running the student's code, which a running grading still uses. */
  Map<String, Object> withoutPages(GradeReport report) {
    return result(report, report.red().stream().map(this::red).toList());
  }

  private static Map<String, Object> result(GradeReport report, List<?> red) {
    Map<String, Object> data = new LinkedHashMap<>();
    data.put("passed", report.passed());
    data.put("report", report.lines());
    data.put("headline", report.lines().stream().findFirst().orElse(""));
    data.put("notes", notes(report));
    if (report.score().isPresent()) {
      data.put("points", report.score().get().points());
      data.put("max", report.score().get().max());
    }
    data.put("rows", report.rows().stream().map(GradeJson::row).toList());
    data.put("red", red);
    report
        .output()
        .ifPresent(
            output -> {
              data.put("printed", output.lines());
              data.put("printedIn", output.test().inWords());
            });
    return data;
  }

  private static List<String> notes(GradeReport report) {
    List<String> notes = new ArrayList<>();
    report.score().flatMap(Score::limit).ifPresent(notes::add);
    notes.addAll(report.warnings());
    next(report).ifPresent(notes::add);
    return notes;
  }

  private static Optional<String> next(GradeReport report) {
    return report.lines().stream()
        .filter(line -> line.startsWith("Next: "))
        .findFirst()
        .map(
            line ->
                line.replaceFirst(" Hint: \\./lab .*", "")
                    .replace("./lab grades all", "grade all")
                    .replace(". Run them with ./lab hunt", ", in a clone of the course")
                    .replace("./lab ", "exercise "));
  }

  private static Map<String, Object> row(GradeReport.Row row) {
    return Map.of(
        "id", row.id(),
        "title", row.title(),
        "points", row.points(),
        "max", row.max(),
        "state", row.state());
  }

  private Map<String, Object> red(GradeReport.Red red) {
    String why = red.grade().why();
    Map<String, Object> data = new LinkedHashMap<>();
    data.put("id", red.test().id());
    data.put("title", red.test().inWords());
    data.put(
        "why",
        why.lines()
            .filter(line -> !BY_HAND.matcher(line).lookingAt())
            .collect(Collectors.joining("\n")));
    data.put("exercise", red.exercise());
    data.put("repeat", red.repeat().replace("./lab ", ""));
    Matcher place = STUDENTS_LINE.matcher(why);
    if (place.find()) {
      String name = place.group(1);
      data.put("file", files.stream().filter(f -> f.endsWith("/" + name)).findFirst().orElse(name));
      data.put("line", Integer.parseInt(place.group(2)));
    }
    return data;
  }
}
