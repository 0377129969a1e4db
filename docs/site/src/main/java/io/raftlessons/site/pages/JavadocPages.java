package io.raftlessons.site.pages;

import io.raftlessons.course.Lesson;
import io.raftlessons.runtime.FileTrees;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Adds the Javadoc of the files that the root POM lists for the Javadoc jars. */
final class JavadocPages {
  private static final Pattern INCLUDE = Pattern.compile("<sourceFileInclude>([^<]+)");

  private static final List<String> SOURCE_ROOTS =
      List.of("src/main/java", "target/generated-sources/protobuf");

  /** Forbids requests to other hosts. The search and the tabs of a page need inline scripts. */
  private static final String POLICY =
      "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none';"
          + " script-src 'self' 'unsafe-inline'; style-src 'self' 'unsafe-inline';"
          + " img-src 'self' data:; font-src 'self'\">";

  private static final String HEADER =
      "<a href=\"{@docRoot}/../index.html\">Course</a> | <a href=\"{@docRoot}/../docs/embedding/index.html\">Guide</a>";

  /** The text above the list of packages. */
  private static final String OVERVIEW = "docs/site/src/main/javadoc/overview.html";

  private JavadocPages() {}

  static void addTo(SiteFolder folder, Path root, List<Lesson> lessons) throws IOException {
    Path output = Files.createTempDirectory("raft-javadoc");
    try {
      runJavadoc(sources(root, lessons), root.resolve(OVERVIEW), output);
      for (Path file : filesBelow(output)) {
        String address = "javadoc/" + output.relativize(file).toString().replace('\\', '/');
        if (address.endsWith(".html")) {
          folder.add(address, Files.readString(file).replace("<head>", "<head>\n" + POLICY));
        } else if (address.endsWith("/stylesheet.css")) {
          // With --no-fonts, javadoc still imports this style sheet, but does not write it.
          folder.add(
              address,
              Files.readString(file).replace("@import url('fonts/dejavu.css');", "")
                  + Html.resource("assets/javadoc.css"));
        } else {
          folder.add(address, Files.readAllBytes(file));
        }
      }
    } finally {
      FileTrees.delete(output);
    }
  }

  private static List<Path> sources(Path root, List<Lesson> lessons) throws IOException {
    String glob =
        INCLUDE
            .matcher(Files.readString(root.resolve("pom.xml")))
            .results()
            .map(include -> include.group(1))
            .collect(Collectors.joining(",", "glob:**/{", "}"));
    PathMatcher supported = root.getFileSystem().getPathMatcher(glob);
    List<Path> sources = new ArrayList<>();
    for (Lesson lesson : lessons) {
      for (String sourceRoot : SOURCE_ROOTS) {
        Path directory = lesson.directory().resolve(sourceRoot);
        if (Files.isDirectory(directory)) {
          sources.addAll(filesBelow(directory).stream().filter(supported::matches).toList());
        }
      }
    }
    return sources;
  }

  private static void runJavadoc(List<Path> sources, Path overview, Path output) {
    List<String> arguments = new ArrayList<>(List.of("-quiet", "-notimestamp", "--no-fonts"));
    // A comment with broken HTML or a broken link stops the build.
    arguments.add("-Xdoclint:html,syntax,reference");
    arguments.addAll(List.of("-encoding", "UTF-8", "-d", output.toString()));
    arguments.addAll(List.of("-classpath", System.getProperty("java.class.path")));
    arguments.addAll(List.of("-windowtitle", "Raft in Five Lessons"));
    arguments.addAll(List.of("-doctitle", "Raft in Five Lessons: the library"));
    arguments.addAll(List.of("-header", HEADER));
    arguments.addAll(List.of("-overview", overview.toString()));
    sources.forEach(source -> arguments.add(source.toString()));
    ToolProvider javadoc =
        ToolProvider.findFirst("javadoc")
            .orElseThrow(() -> new IllegalStateException("this Java has no javadoc. Use a JDK"));
    StringWriter messages = new StringWriter();
    PrintWriter out = new PrintWriter(messages);
    if (javadoc.run(out, out, arguments.toArray(String[]::new)) != 0) {
      throw new IllegalStateException("javadoc failed:\n" + messages);
    }
  }

  private static List<Path> filesBelow(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }
}
