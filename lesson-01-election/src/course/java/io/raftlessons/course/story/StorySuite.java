package io.raftlessons.course.story;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Bug;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.compiler.MutantLoader;
import io.raftlessons.course.play.PlayCommand;
import io.raftlessons.course.play.PlaySuite;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the search for stories in a lesson. A number of walks limits each search, not a time. */
@Tag("slow")
@Tag("release")
public abstract class StorySuite {
  private static final int WALKS = Integer.getInteger("story.walks", 1_500);

  private final Lesson lesson = Lesson.current();

  @Test
  void referenceHasNoStory() {
    assertThat(StorySearch.script(lesson.name(), walks -> walks < WALKS)).isEmpty();
  }

  /**
   * Asserts that a known bug has a story, and that {@code ./lab play} shows the same broken rule.
   *
   * @param rule a part of the sentence that states the rule
   * @param most the maximum number of commands after the one that creates the group
   */
  protected final void assertStory(String id, String rule, int most) throws Exception {
    List<Bug> bugs = new ArrayList<>();
    for (Lesson each : Lesson.all()) {
      bugs.addAll(each.publicBugs());
    }
    Bug bug = bugs.stream().filter(known -> known.id().equals(id)).findFirst().orElseThrow();
    try (MutantCompiler compiler = new MutantCompiler()) {
      ClassLoader mutant =
          new MutantLoader(compiler.compile(lesson, bug), getClass().getClassLoader());

      List<String> script = StorySearch.scriptIn(mutant, lesson.name(), walks -> walks < WALKS);

      assertThat(script).first().asString().contains(rule);
      assertThat(script.stream().dropWhile(line -> !line.startsWith("cluster ")).skip(1))
          .hasSizeBetween(1, most);
      Class<?> play = mutant.loadClass(PlayCommand.lesson(lesson.name()).getClass().getName());
      Object played =
          mutant
              .loadClass(PlaySuite.class.getName())
              .getMethod("rule", Class.class, List.class)
              .invoke(null, play, script);
      assertThat("# " + played).isEqualTo(script.get(0));
    }
  }
}
