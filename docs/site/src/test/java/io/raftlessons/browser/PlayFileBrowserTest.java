package io.raftlessons.browser;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.play.BugToFind;
import io.raftlessons.course.play.LessonPlay;
import io.raftlessons.course.play.PlayAnswers;
import io.raftlessons.course.play.PlayCommand;
import io.raftlessons.course.play.PlayPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a release's {@code docs/play.html} has the present servers and the present page. */
@Tag("slow")
@Tag("release")
@Tag("play-file")
class PlayFileBrowserTest {
  private static final String OUTDATED = "docs/play.html is outdated. Run .ci/regenerate play";

  /** Plays a seed, and returns two requests. Each request is followed by its answer. */
  private static final String PLAY =
      """
      seed => {
        const chosen = answer(seed);
        const {lesson, lines} = JSON.parse(chosen);
        const play = [lesson + ' free', ...lines, 'run 400'].join('\\n');
        return [seed, chosen, play, answer(play)];
      }""";

  private static final Path FILE = Lesson.current().directory().resolveSibling("docs/play.html");

  private final List<String> different = new ArrayList<>();

  @AfterEach
  void assertNothingDiffers() {
    assertThat(different).as(OUTDATED).isEmpty();
  }

  @Test
  void fileContainsThePresentPage() throws IOException {
    List<LessonPlay> lessons = new ArrayList<>();
    for (Lesson lesson : Lesson.all()) {
      lessons.add(PlayCommand.lesson(lesson.name()));
    }
    String page = Files.readString(FILE);
    int servers = page.indexOf("const answer = ");
    if (!page.equals(
        PlayPage.html(lessons, page.substring(servers, page.indexOf("</script>", servers))))) {
      different.add("the page around the servers");
    }
  }

  @Test
  void serversInTheBrowserAnswerLikeThoseOfTheJvm() throws IOException {
    PlayAnswers jvm = new PlayAnswers((lesson, bug) -> Optional.of(PlayCommand.lesson(lesson)));
    try (Chromium chromium = Chromium.start()) {
      Page page = chromium.newContext(ColorScheme.LIGHT, 1280, 800).newPage();
      page.navigate(FILE.toUri().toString());
      for (Lesson lesson : Lesson.all()) {
        for (int seed = 1; seed <= 3; seed++) {
          List<?> played = (List<?>) page.evaluate(PLAY, lesson.name() + " seed\n" + seed);
          for (int i = 0; i < played.size(); i += 2) {
            String request = (String) played.get(i);
            if (!jvm.answer(request).equals(played.get(i + 1))) {
              different.add(request);
            }
          }
        }
      }
      for (BugToFind bug : BugToFind.all()) {
        List<String> lines = new ArrayList<>(List.of(bug.lesson() + " free " + bug.id()));
        lines.addAll(PlayCommand.lesson(bug.lesson()).opening());
        lines.addAll(bug.commands());
        String answer = (String) page.evaluate("answer", String.join("\n", lines));
        if (!answer.contains("\"broken\":")) {
          different.add("bug " + bug.id());
        }
      }
    }
  }
}
