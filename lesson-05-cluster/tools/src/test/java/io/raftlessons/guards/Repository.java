package io.raftlessons.guards;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.Location;
import io.raftlessons.course.Lesson;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the root of the repository and the compiled classes of the lessons. */
final class Repository {
  /**
   * Matches {@code …/lesson-01-election/target/classes} and the jar of a lesson. Eclipse and VS
   * Code build in a subdirectory of {@code target} whose name is a version.
   */
  private static final Pattern PRODUCT =
      Pattern.compile(
          ".*/lesson-\\d\\d-[a-z]+/target/((\\d[^/]*/)?classes/?|lesson-\\d\\d-[a-z]+(-[^/]*)?(?<!-tests)\\.jar)");

  private static final Pattern LESSON = Pattern.compile("/(lesson-\\d\\d-[a-z]+)/target/");

  private Repository() {}

  /** Returns the root directory of the repository. */
  static Path root() {
    Path directory = Path.of("").toAbsolutePath();
    while (!Files.exists(directory.resolve("mvnw"))) {
      Path parent = directory.getParent();
      if (parent == null) {
        throw new IllegalStateException("no mvnw above " + Path.of("").toAbsolutePath());
      }
      directory = parent;
    }
    return directory;
  }

  /**
   * Returns the main classes of all lessons on the class path, without test classes and libraries.
   * Within one Maven run, a lesson is a directory before the package phase and a jar after it.
   */
  static JavaClasses productClasses() {
    return imported(productClassLocations());
  }

  /** Returns the classes of {@link #productClasses}, and those of the lessons' simulations. */
  static JavaClasses productAndSimulationClasses() {
    List<Location> locations = new ArrayList<>(productClassLocations());
    try {
      for (Lesson lesson : Lesson.all()) {
        Path sources = lesson.directory().resolve("src/course/java");
        Path classes = lesson.directory().resolve("target/test-classes");
        for (Path source : lesson.simulationFiles()) {
          Path compiled = classes.resolve(sources.relativize(source));
          String glob = String.valueOf(source.getFileName()).replace(".java", "{,$*}.class");
          try (var files = Files.newDirectoryStream(compiled.resolveSibling(""), glob)) {
            files.forEach(file -> locations.add(Location.of(file)));
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return imported(locations);
  }

  private static List<Location> productClassLocations() {
    List<Location> locations = new ArrayList<>();
    for (Path path : productLocations()) {
      String uri = path.toUri().toString();
      locations.add(Location.of(URI.create(uri.endsWith(".jar") ? "jar:" + uri + "!/" : uri)));
    }
    return locations;
  }

  private static JavaClasses imported(List<Location> locations) {
    // The rules need only the names of library classes. Reading these classes would take seconds.
    return ArchConfiguration.withThreadLocalScope(
        configuration -> {
          configuration.setResolveMissingDependenciesFromClassPath(false);
          return new ClassFileImporter().importLocations(locations);
        });
  }

  static List<Path> productLocations() {
    List<Path> locations = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      if (PRODUCT.matcher(entry.replace('\\', '/')).matches()) {
        locations.add(Path.of(entry));
      }
    }
    return locations;
  }

  /** Returns the lesson that a class belongs to, such as {@code lesson-01-election}. */
  static String lessonOf(JavaClass type) {
    return lessonOf(type.getSource().orElseThrow().getUri().toString());
  }

  static String lessonOf(String location) {
    Matcher matcher = LESSON.matcher(location);
    String lesson = "";
    while (matcher.find()) {
      lesson = matcher.group(1);
    }
    if (lesson.isEmpty()) {
      throw new IllegalArgumentException("not in a lesson: " + location);
    }
    return lesson;
  }
}
