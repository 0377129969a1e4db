package io.raftlessons.site.pages;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Chapter;
import io.raftlessons.course.steps.ChapterStep;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.lab.ElectionStep;
import io.raftlessons.emptypage.lab.OurSteps;
import io.raftlessons.site.agreement.Submissions;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Does chapter 2 in the built site, as a student does. The site needs only the programs {@code
 * compiler} and {@code raft}.
 */
class ChapterBrowserTest extends SiteInChromium {
  @Test
  void electionGrowsStepByStepToItsPointsAndContinuesInLesson2() throws IOException {
    List<ChapterStep> steps = OurSteps.of(Goal.ELECTION);
    open(page, ELECTION);
    click("Run Stage 1");
    assertThat(verdict()).hasText("Step 1 is next.");
    assertThat(page.locator(".step-details")).containsText("Expected");

    for (ChapterStep step : steps.subList(0, steps.size() - 1)) {
      write(raftAfter(step));
      page.keyboard().press("Control+Enter");
      assertThat(verdict())
          .hasText(
              "Step " + step.number() + " has passed. Step " + (step.number() + 1) + " is next.");
      assertThat(page.locator(FAILURES)).hasCount(0);
    }
    assertThat(stepMarks()).hasText(new String[] {"passed", "passed", "passed", "next"});

    write(ElectionStep.oursAsMyRaft() + "// my work");
    page.keyboard().press("Control+Shift+Enter");
    assertThat(verdict()).hasText("Your own Raft: 30 of 30 points");
    assertThat(page.locator("#panel-result a.button"))
        .hasText(new String[] {"Next: chapter 4", "Chapter 3 (needs a clone)"});
    follow("#panel-result a.primary");
    assertShows(Chapter.LOG);
    open(page, ELECTION);
    assertThat(page.locator("#workbench .score:not(.old)")).hasText("30 of 30 points");

    open(page, EMPTY_PAGE);
    click("Continue in your file");
    assertThat(page.locator("#run")).hasText("Run Stage 2");
    assertThat(page.locator(".chip[data-state=passed]:not(.old)")).hasText("Stage 1");
    assertThat(page.locator("#start")).isHidden();
    assertThat(page.locator("#notice")).containsText("already has your Raft");
    assertThat(editorText()).endsWith("// my work");
  }

  private static String raftAfter(ChapterStep step) throws IOException {
    return Submissions.after(step).get(Workbench.MY_RAFT);
  }
}
