package io.raftlessons.guards;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Defines which files are the user docs, and finds the names of types in their code. */
final class UserDocs {
  /** The pages, examples and starters from which users learn what they may call. */
  private static final Pattern FOR_USERS =
      Pattern.compile(
          String.join(
              "|",
              "README\\.md",
              "docs/(embed|embedding|learn|operate|reference|teach)/[^/]+\\.md",
              "docs/embedding/src/main/.+\\.java",
              "lesson-[^/]+/((chapters|exercises)/)?[^/]+\\.md",
              "lesson-[^/]+/src/exercise/.+\\.java"));

  /** The pages among them that explain our implementation or the formats of its data. */
  private static final Pattern ABOUT_OUR_CODE =
      Pattern.compile(
          ".*/(tour|why|plain-raft|kvstore|bug-zoo|figure2|solution-diffs|clocks-and-disks"
              + "|partition-details|simulated-faults|generated-blocks|older-versions|formats)\\.md");

  private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`]+`");
  private static final Pattern COMMENT = Pattern.compile("(?s)/\\*.*?\\*/|//[^\\n]*");

  /** A simple name, and before it the package if that is one of ours. */
  private static final Pattern TYPE =
      Pattern.compile("\\b(io\\.raftlessons[a-z\\d.]+)?([A-Z]\\w+)");

  /** For each simple or qualified name, the path of the first file that has it. */
  private final Map<String, String> files = new HashMap<>();

  /** Reads the user docs of a checkout. */
  UserDocs(Path root) throws IOException {
    for (String file : pathsIn(root)) {
      String code = codeIn(file, Files.readString(root.resolve(file)));
      for (MatchResult type : TYPE.matcher(code).results().toList()) {
        files.putIfAbsent(type.group(), file);
        files.putIfAbsent(type.group(2), file);
      }
    }
  }

  Optional<String> fileThatNames(String type) {
    return Optional.ofNullable(files.get(type));
  }

  private static List<String> pathsIn(Path root) throws IOException {
    return allFiles(root).stream()
        .filter(path -> FOR_USERS.matcher(path).matches())
        .filter(path -> !ABOUT_OUR_CODE.matcher(path).matches())
        .sorted()
        .toList();
  }

  /** Returns the {@link CommittedFiles}, or all files below the root if git cannot list them. */
  static List<String> allFiles(Path root) throws IOException {
    Optional<List<String>> committed = CommittedFiles.in(root);
    if (committed.isPresent()) {
      return committed.get();
    }
    try (Stream<Path> files = Files.walk(root)) {
      return files.map(file -> root.relativize(file).toString().replace('\\', '/')).toList();
    }
  }

  private static String codeIn(String file, String text) {
    return file.endsWith(".java")
        ? COMMENT.matcher(text).replaceAll("")
        : CODE.matcher(text).results().map(MatchResult::group).collect(Collectors.joining(" "));
  }
}
