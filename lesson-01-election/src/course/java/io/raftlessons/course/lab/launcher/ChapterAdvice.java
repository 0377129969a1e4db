package io.raftlessons.course.lab.launcher;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Names the right command for a student who has typed the number of a chapter or a step. The
 * launcher runs before the course is compiled, so this class reads the chapters' files.
 */
final class ChapterAdvice {
  private static final Pattern STAGE = Pattern.compile("(?m)^### Stage (\\d):");

  private ChapterAdvice() {}

  /** Returns whether a label such as "4.2" names a step of a chapter. */
  static boolean isStep(String label, List<Path> lessons) {
    return lessons.stream()
        .anyMatch(lesson -> new File(lesson.toFile(), "src/hints/step-" + label + ".txt").exists());
  }

  /** Returns the commands of a chapter or a step; empty if neither has the typed number. */
  static Optional<String> about(String typed, List<Path> lessons) throws IOException {
    boolean isStep = isStep(typed, lessons);
    String number = isStep ? typed.substring(0, typed.indexOf('.')) : typed;
    for (Path lesson : lessons) {
      List<File> chapters = chaptersFrom(number, lesson);
      if (!chapters.isEmpty() && isStep) {
        return Optional.of(
            "If you mean step %s of chapter %s, ./lab raft %s checks it, and ./lab hint raft %s gives a hint. %s"
                .formatted(
                    typed.substring(number.length() + 1), number, typed, typed, command(chapters)));
      }
      if (!chapters.isEmpty()) {
        return Optional.of(
            "If you mean chapter %s, read %s/chapters/%s. %s"
                .formatted(
                    number, lesson.getFileName(), chapters.get(0).getName(), command(chapters)));
      }
    }
    return Optional.empty();
  }

  /** Returns the chapter with a number and the rest of its lesson; empty in other lessons. */
  private static List<File> chaptersFrom(String number, Path lesson) {
    File[] files = lesson.resolve("chapters").toFile().listFiles(File::isFile);
    String name = "0?" + Pattern.quote(number) + "-.*\\.md";
    return files == null
        ? List.of()
        : Stream.of(files).sorted().dropWhile(file -> !file.getName().matches(name)).toList();
  }

  private static String command(List<File> chapters) throws IOException {
    String subject = chapters.get(0).getName().replaceAll("^\\d+-|\\.md$", "");
    if (LabCommand.OWN_CLASS_LESSONS.containsKey(subject)) {
      return "Test your class with ./lab " + subject;
    }
    for (File chapter : chapters) {
      Matcher stage =
          STAGE.matcher(Files.readString(chapter.toPath(), StandardCharsets.ISO_8859_1));
      if (stage.find()) {
        return "Grade your code with ./lab raft " + stage.group(1);
      }
    }
    return "That chapter has no graded stage";
  }
}
