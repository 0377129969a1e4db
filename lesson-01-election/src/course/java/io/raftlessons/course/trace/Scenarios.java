package io.raftlessons.course.trace;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds the scenarios of all lessons by name. Every script is a scenario, and {@code scenarios.txt}
 * lists further ones.
 */
public final class Scenarios {
  /**
   * The lesson that contains a scenario.
   *
   * @param lesson the name of the lesson's directory
   * @param name the name that the scenario has in its lesson
   */
  public record Place(String lesson, String name) {}

  private Scenarios() {}

  /** Returns all scenarios by name. */
  public static Map<String, Place> all() throws IOException {
    Map<String, Place> all = new TreeMap<>();
    for (Lesson lesson : Lesson.all()) {
      Path scripts = lesson.directory().resolve("src/test/scripts");
      if (Files.isDirectory(scripts)) {
        try (Stream<Path> files = Files.list(scripts)) {
          files
              .map(file -> String.valueOf(file.getFileName()))
              .filter(name -> name.matches("[^.].*\\.script"))
              .map(name -> name.replace(".script", ""))
              .forEach(name -> all.put(name, new Place(lesson.name(), name)));
        }
      }
    }
    for (String line : Resources.text("scenarios.txt").lines().toList()) {
      String[] words = line.split(" +");
      all.put(words[0], new Place(words[1], words[2]));
    }
    return all;
  }

  /**
   * Finds a scenario by its name.
   *
   * @throws UsageException if there is no such scenario; the message suggests the most similar name
   */
  public static Place find(String name) throws IOException {
    Place place = all().get(name);
    if (place == null) {
      throw UsageException.unknown("scenario", name, all().keySet());
    }
    return place;
  }
}
