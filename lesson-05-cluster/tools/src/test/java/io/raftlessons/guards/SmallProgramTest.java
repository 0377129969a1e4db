package io.raftlessons.guards;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the list of files in docs/learn/plain-raft.md hides no part of the program. */
class SmallProgramTest {
  /** The classes that the page names as not counted, besides the interfaces of the course. */
  private static final String GIVEN =
      "io\\.raftlessons\\.(runtime\\.(Disk|RealDisk|MapDbVolume)|wire\\.plain\\.\\w+|emptypage\\.members\\.Voters)";

  private static List<Path> listedFiles() throws IOException {
    String page = Files.readString(Repository.root().resolve("docs/learn/plain-raft.md"));
    String table = page.substring(page.indexOf("| file | job |")).split("\n\n", 2)[0];
    return Pattern.compile("\\]\\(\\.\\./([^)]+)\\)")
        .matcher(table)
        .results()
        .map(link -> Repository.root().resolve(link.group(1)))
        .toList();
  }

  @Test
  void programUsesOnlyItsOwnFilesTheInterfacesTheDiskAndLibraries() throws IOException {
    List<String> listed =
        listedFiles().stream()
            .map(
                file ->
                    file.toUri().toString().replaceAll(".*/java/|\\.java$", "").replace('/', '.'))
            .toList();
    assertThat(listed).contains("io.raftlessons.emptypage.node.Main");
    Stream<String> unlisted =
        Repository.productClasses().stream()
            .filter(type -> listed.contains(outermost(type).getName()))
            .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
            .map(use -> outermost(use.getTargetClass().getBaseComponentType()))
            .filter(type -> !(type.isInterface() && type.getName().contains(".emptypage.")))
            .map(type -> type.getName().replaceFirst("\\$.*", ""))
            .filter(name -> name.startsWith("io.raftlessons.") && !listed.contains(name));
    assertThat(unlisted.distinct()).isNotEmpty().allMatch(name -> name.matches(GIVEN));
  }

  private static JavaClass outermost(JavaClass type) {
    return type.getEnclosingClass().map(SmallProgramTest::outermost).orElse(type);
  }
}
