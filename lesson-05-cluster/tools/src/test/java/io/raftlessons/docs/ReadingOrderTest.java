package io.raftlessons.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Chapter;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.exercise.Assignment;
import io.raftlessons.script.ScriptSuite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the READMEs, the folders and the links under "Next" with {@link Chapter}. */
class ReadingOrderTest {
  private static final Pattern LINK = Pattern.compile("]\\(([\\w./-]+)[#)]");
  private static final Pattern STAGE = Pattern.compile("(?m)^### Stage (\\d):");

  private final Path root = ScriptSuite.root().normalize();

  @Test
  void numbersLessonsAndStagesAscend() {
    assertThat(Stream.of(Chapter.values()).map(Chapter::number)).isSorted().doesNotHaveDuplicates();
    assertThat(Stream.of(Chapter.values()).map(Chapter::lesson)).isSorted();
    assertThat(Stream.of(Chapter.values()).filter(Chapter::hasStage).map(Chapter::stage))
        .containsExactly(1, 2, 3, 4, 5, 6, 7, 8);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5})
  void folderAndReadmeListTheChaptersAndExercisesOfTheLesson(int lesson) throws IOException {
    List<Path> chapters = files(Chapter.ofLesson(lesson));
    assertThat(numberedPages(directory(lesson).resolve("chapters"))).isEqualTo(chapters);
    assertThat(links(directory(lesson).resolve("README.md"), "# "))
        .containsAll(chapters)
        .contains(directory(lesson).resolve("exercises/README.md"));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4, 5})
  void pagesOfTheSecondPassFollowTheExercisesWithoutGaps(int lesson) throws IOException {
    Path directory = directory(lesson);
    List<Path> pages = numberedPages(directory.resolve("exercises"));
    for (int i = 0; i < pages.size(); i++) {
      assertThat(String.valueOf(pages.get(i).getFileName())).startsWith((i + 1) + "-");
    }
    assertThat(Assignment.of(new Lesson(directory)))
        .map(exercise -> directory.resolve(exercise.place()))
        .containsSubsequence(pages);
    assertThat(links(directory.resolve("exercises/README.md"), "# ")).containsAll(pages);
  }

  @ParameterizedTest
  @EnumSource(Chapter.class)
  void chapterHasItsNumberAndItsStage(Chapter chapter) throws IOException {
    String text = Files.readString(root.resolve(chapter.path()));
    assertThat(text.lines()).first().asString().startsWith("# " + chapter.number() + ". ");
    assertThat(
            STAGE.matcher(text).results().map(stage -> Integer.parseInt(stage.group(1))).toList())
        .isEqualTo(chapter.hasStage() ? List.of(chapter.stage()) : List.of());
  }

  @ParameterizedTest
  @EnumSource(value = Chapter.class, mode = EnumSource.Mode.EXCLUDE, names = "PRODUCTION")
  void firstLinkUnderNextLeadsToTheFollowingChapter(Chapter chapter) throws IOException {
    assertThat(links(root.resolve(chapter.path()), "## Next"))
        .startsWith(root.resolve(chapter.next().orElseThrow().path()));
  }

  private Path directory(int lesson) {
    return root.resolve(Chapter.ofLesson(lesson).get(0).directory());
  }

  private List<Path> files(List<Chapter> chapters) {
    return chapters.stream().map(chapter -> root.resolve(chapter.path())).toList();
  }

  /** Returns the pages whose names begin with a number, which leaves out a user's own notes. */
  private static List<Path> numberedPages(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> String.valueOf(file.getFileName()).matches("\\d+-.*\\.md"))
          .sorted()
          .toList();
    }
  }

  /** Returns the files to which a page links from a heading on, each at its first mention. */
  private static List<Path> links(Path page, String heading) throws IOException {
    return Files.readAllLines(page).stream()
        .dropWhile(line -> !line.startsWith(heading))
        .flatMap(line -> LINK.matcher(line).results())
        .map(link -> page.resolveSibling(link.group(1)).normalize())
        .distinct()
        .toList();
  }
}
