package io.raftlessons.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.script.ScriptSuite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class StepListingTest {
  @Test
  void listingLacksTheCodeOfLaterSteps() throws IOException {
    assertThat(fold("7.1 save")).contains("entries.clear();").doesNotContain("last = next;");
    assertThat(fold("7.2 save")).contains("last = next;").doesNotContain("entries.clear();");
  }

  @Test
  void listingSeparatesMembersAndOmitsJavadocAndOverride() throws IOException {
    assertThat(fold("4.2 propose store"))
        .contains("```java\npublic ", "}\n\nprivate void store(")
        .endsWith("}\n```\n</details>")
        .doesNotContain("@Override", "/**", "outdated");
  }

  @Test
  void numberSelectsAnOverload() throws IOException {
    assertThat(fold("9.4 receive")).contains("Message ");
    assertThat(fold("9.4 receive#2")).contains(" receive(").doesNotContain("Message ");
  }

  @Test
  void stepSelectsTheClass() throws IOException {
    assertThat(fold("12.5 <init>")).contains("PlainStore(");
    assertThat(fold("12.6 <init>")).contains("PlainRaft(");
  }

  @Test
  void optionsShortenTheListing() throws IOException {
    assertThat(fold("7.1 save from=\"entries.clear\"")).doesNotContain("void save(");
  }

  @Test
  void wrongDirectiveIsReportedWithItsLine() {
    assertThatThrownBy(() -> fold("4.1 store"))
        .hasMessage("page.md:3: our solution has no store after this step");
    assertThatThrownBy(() -> fold("4.9 store")).hasMessageEndingWith("there is no step 4.9");
    assertThatThrownBy(() -> fold("4.2")).hasMessageContaining("at least one member");
    assertThatThrownBy(() -> fold("4.2 store max=\"2\"")).hasMessageContaining("lines long");
  }

  private static String fold(String words) throws IOException {
    String directive = "<!-- step " + words + " -->";
    List<String> lines =
        List.of("<details>", "", directive, "```java", "outdated", "```", "</details>");
    try (GeneratedPage generated = new GeneratedPage(ScriptSuite.root())) {
      return String.join("\n", generated.lines(new Page(Path.of("page.md"), lines)));
    }
  }
}
