package io.raftlessons.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.TextFile;
import io.raftlessons.script.ScriptSuite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the generated blocks of all pages with the code, and checks links, commands and
 * messages. With {@code -Ddocs.update=true} it writes the generated blocks instead of comparing
 * them.
 */
class DocsTest {
  private static final String OUTDATED = "these pages are outdated. Run .ci/regenerate blocks";

  /** Returns the lines that a page must have. */
  private interface Generator {
    List<String> lines(Page page) throws IOException;
  }

  private final Path root = ScriptSuite.root();

  /** This test is slow because it compiles and runs the known bugs that the pages show. */
  @Test
  @Tag("slow")
  void generatedBlocksMatchTheCode() throws IOException {
    List<String> problems = new ArrayList<>();
    try (GeneratedPage generated = new GeneratedPage(root)) {
      for (Page page : Page.all(root)) {
        generate(generated::lines, page).ifPresent(problems::add);
      }
    }
    assertThat(String.join("\n", problems)).as(OUTDATED).isEmpty();
  }

  @Test
  void linksToMembersLeadToTheirFirstLine() throws IOException {
    MemberLinks links = new MemberLinks(root);
    List<String> problems = new ArrayList<>();
    for (Page page : Page.all(root)) {
      generate(links::lines, page).ifPresent(problems::add);
    }
    assertThat(String.join("\n", problems)).as(OUTDATED).isEmpty();
  }

  @Test
  void linksLeadSomewhereAndPicturesAreDescribed() throws IOException {
    List<Page> pages = Page.all(root);
    assertThat(pages).hasSizeGreaterThan(8);
    assertThat(new Links(root).problems(pages)).isEmpty();
  }

  @Test
  void commandsNameExistingModulesProfilesAndTests() throws IOException {
    assertThat(new Commands(root).problems(Page.all(root))).isEmpty();
  }

  @Test
  void quotedMessagesAreInTheSources() throws IOException {
    assertThat(new Messages(root).problems(Page.all(root))).isEmpty();
  }

  private Optional<String> generate(Generator generator, Page page) throws IOException {
    try {
      List<String> fresh = generator.lines(page);
      if (fresh.equals(page.lines())) {
        return Optional.empty();
      }
      if (Boolean.getBoolean("docs.update")) {
        TextFile.writeLines(root.resolve(page.path()), fresh);
        return Optional.empty();
      }
      return Optional.of(difference(page, fresh));
    } catch (DocsException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private static String difference(Page page, List<String> fresh) {
    int at = 0;
    List<String> old = page.lines();
    while (at < Math.min(old.size(), fresh.size()) && old.get(at).equals(fresh.get(at))) {
      at++;
    }
    return String.format(
        Locale.ROOT,
        "%s:%d%n  page: %s%n  code: %s",
        page.path(),
        at + 1,
        at < old.size() ? old.get(at) : "(ends)",
        at < fresh.size() ? fresh.get(at) : "(ends)");
  }
}
