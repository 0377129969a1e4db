package io.raftlessons.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.script.ScriptSuite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the tools of this package with wrong pages and correct ones. */
class CheckersTest {
  private static final String VOTE_REPLY = "<!-- code election/AbstractElection.java#voteReply -->";

  private final Path root = ScriptSuite.root();

  @Test
  void directiveReplacesItsBlockAndKeepsTheTextAroundIt() throws IOException {
    List<String> fresh =
        generate("before", "  " + VOTE_REPLY, "  ```java", "  old", "  ```", "after");
    assertThat(fresh).startsWith("before", "  " + VOTE_REPLY, "  ```java");
    assertThat(fresh.get(3)).isEqualTo("  // election/AbstractElection.java");
    assertThat(fresh.get(4)).startsWith("  protected static Envelope.Builder voteReply(");
    assertThat(fresh).endsWith("  }", "  ```", "after").doesNotContain("  old");
  }

  @Test
  void blockThatIsUpToDateDoesNotChange() throws IOException {
    List<String> fresh = generate(VOTE_REPLY, "", "after");
    assertThat(generated(fresh)).isEqualTo(fresh);
  }

  @Test
  void directiveInsideACodeBlockIsIgnored() throws IOException {
    List<String> page = List.of("```text", VOTE_REPLY, "```");
    assertThat(generated(page)).isEqualTo(page);
  }

  @Test
  void pageThatWarnsOfSolutionsMayShowOne() throws IOException {
    String solution = "<!-- code election/ReferenceElection.java#upToDate -->";
    assertThat(generate("**This page shows solutions** of the exercises.", solution))
        .anyMatch(line -> line.contains("boolean upToDate("));
  }

  @Test
  void snippetOptionsShortenAndMarkTheCode() throws IOException {
    String method = "<!-- code election/AbstractElection.java#electionTimedOut ";
    assertThat(generate(method + "from=\"if (config\" to=\"else\" mark=\"askForPreVotes\" -->"))
        .hasSize(8)
        .contains("  askForPreVotes(step);  // new");
    assertThat(generate(method + "skip=\"resetTimer\" until=\"if (config\" -->"))
        .contains("  // ...", "  if (config.preVote()) {")
        .noneMatch(line -> line.contains("forgetLeader"));
  }

  @ParameterizedTest
  @CsvSource({
    "code election/Nobody.java, no such file",
    "code election/ReferenceElection.java#nobody, no nobody",
    "code core/RaftCore.java, lines long",
    "code election/AbstractElection.java#voteReply to=\"nobody\", no line with",
    "code election/ReferenceElection.java#upToDate, must not show the solution of exercise 1.5",
    "code election/ReferenceElection.java from=\"resetTimer\", must not show the solution",
    "run bug E12 core.ElectorateTest#nobody, no such test",
    "run bug E12 election.VotingTest#candidateThatSteppedDownKeepsItsVote, passes on E12",
    "run bug E00 core.ElectorateTest#aQuorumIsMoreThanHalf, no bug E00",
    "run script lesson-01-election/nobody, no script",
    "run script lesson-01-election/pre-vote blocks=\"3-99\", the script has",
    "run seed nobody 1, no scenario",
    "run play lesson-09-nothing do=\"cluster a\", no servers to play with",
    "run measure nobody, there is no measurement",
    "run nobody, there is no command",
    "run test election.ElectionDemoTest#nobody, no such test",
    "run test election.VotingTest#secondCandidateOfATermGetsNoVote, prints nothing",
    "run test docs.CheckersTest$Inner#fails, docs.CheckersTest$Inner#fails does not pass: on purpose",
    "run test docs.CheckersTest#printsASeed varies=\"[\", Unclosed character class",
    "table nobody, no table",
    "table rules RV-1 RV-99, no rule RV-99",
    "table rules AE-3..AE-1, no rules from AE-3",
    "table exercises 9, lesson 9 has no exercises",
  })
  void directiveForSomethingMissingIsReportedWithItsLine(String directive, String problem) {
    assertThatThrownBy(() -> generate("<!-- " + directive + " -->"))
        .isInstanceOf(DocsException.class)
        .hasMessageStartingWith("page.md:1: ")
        .hasMessageContaining(problem);
  }

  @Test
  void testOutputThatDiffersOnlyInVaryingPartsDoesNotChange() throws IOException {
    String prints = "<!-- run test docs.CheckersTest#printsASeed varies=\"\\d+\" -->";
    assertThat(generate(prints)).containsExactly(prints, "```text", "seed 113", "```");
    List<String> old = List.of(prints, "```text", "seed 7", "```");
    assertThat(generated(old)).isEqualTo(old);
    assertThat(generate(prints, "```text", "number 7", "```")).contains("seed 113");
  }

  /**
   * Only directives in pages run this test, because its class does not match Surefire's patterns.
   */
  static final class Inner {
    @Test
    void fails() {
      throw new AssertionError("on purpose");
    }
  }

  /** Prints what the directives in this class show. */
  @Test
  void printsASeed() {
    System.out.println("seed 113");
  }

  @Test
  void playDoesNotShowItsSetup() throws IOException {
    assertThat(
            generate(
                "<!-- run play lesson-01-election setup=\"cluster a b; elect a\" do=\"crash a; state a\" -->"))
        .endsWith("```text", "crash a", "state a", "----", "a: crashes", "a: down", "```");
  }

  @Test
  void failureTextContainsNoDetailsOfTheRun() {
    assertThat(
            Failure.withoutRunDetails(
                root.resolve("docs") + " /var/tmp/junit-123/log Object@1a2b3c4d a@b 12"))
        .isEqualTo("docs /tmp/\u2026/log Object@\u2026 a@b 12");
    assertThat(Failure.lines(new IllegalStateException("a\n\nb")))
        .containsExactly("  IllegalStateException", "  a", "  b");
  }

  @Test
  void quotedMessageThatIsNotInTheSourcesIsReported() throws IOException {
    Page page =
        new Page(
            Path.of("page.md"),
            List.of(
                "```message",
                "port … on … is not free",
                "port … on … is broken",
                "there is no java: install a JDK, 25 or later",
                "```",
                "this line is not quoted"));
    assertThat(new Messages(root).problems(List.of(page)))
        .containsExactly("page.md:3: not in the sources: port … on … is broken");
  }

  @Test
  void ruleRowsHaveLinksRelativeToTheirPage() throws IOException {
    List<String> rows = generate("<!-- table rules LD-4 AE-1..AE-3 -->");
    assertThat(rows)
        .hasSize(7)
        .element(3)
        .asString()
        .contains("[LD-4](docs/reference/figure2.md#ld-4)");
    assertThat(rows).noneMatch(row -> row.contains("](../"));
  }

  @Test
  void simulatedRunOfOneSeedPrintsTheSameTwice() throws IOException {
    String directive = "<!-- run seed election 7 show=\"election won\" -->";
    assertThat(generate(directive))
        .isEqualTo(generate(directive))
        .hasSize(5)
        .startsWith(
            directive,
            "```console",
            "$ ./lab reference ElectionSimulationTest#manySeeds -Dsim.seed=7");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[a](nobody.md)",
        "[a](other.md#nobody)",
        "[a](#nobody)",
        "[a](Some.java#L4)",
        "[a](Some.java#top)",
        "[a](../outside.md)",
        "[a]()",
        "[a](https://)",
        "<img src=\"nobody.svg\" alt=\"a picture of a file that is missing\">",
        "[![a picture of a file that is missing](nobody.svg)](other.md)",
        "![short](Some.java)",
      })
  void brokenLinkOrUndescribedPictureIsReported(String link, @TempDir Path directory)
      throws IOException {
    assertThat(problems(directory, link)).hasSize(1).allMatch(line -> line.startsWith("page.md:1"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[a](other.md) and [b](other.md#the-read-index-2-part-1)",
        "[a](Some.java#L3)",
        "[a](#here)",
        "[a](https://example.org/x#y) `[b](nobody.md)`",
        "[![a picture that shows three servers](Some.java)](other.md)",
      })
  void validLinkIsNotReported(String link, @TempDir Path directory) throws IOException {
    assertThat(problems(directory, link)).isEmpty();
  }

  @Test
  void linkToAMemberGetsTheLineOfThatMember(@TempDir Path directory) throws IOException {
    Files.writeString(directory.resolve("A.java"), "class A {\n  int b;\n\n  void c() {}\n}\n");
    String links = "[`A.b`](A.java#L%d), [`A.c`](A.java#L%d), [`A.c`](A.java), [text](A.java#L1).";
    Page page = new Page(Path.of("page.md"), List.of(String.format(Locale.ROOT, links, 100, 1)));
    assertThat(new MemberLinks(directory).lines(page))
        .containsExactly(String.format(Locale.ROOT, links, 2, 4));
  }

  @ParameterizedTest
  @CsvSource({"[`A.gone`](A.java#L1), no A.gone", "[`B.c`](B.java#L1), no such file: B.java"})
  void linkToAMissingMemberIsReportedWithItsLine(
      String link, String problem, @TempDir Path directory) throws IOException {
    Files.writeString(directory.resolve("A.java"), "class A {}\n");
    Page page = new Page(Path.of("page.md"), List.of("", link));
    assertThatThrownBy(() -> new MemberLinks(directory).lines(page))
        .isInstanceOf(DocsException.class)
        .hasMessage("page.md:2: " + problem);
  }

  private static List<String> problems(Path directory, String link) throws IOException {
    Files.writeString(directory.resolve("other.md"), "# other\n");
    Files.writeString(directory.resolve("Some.java"), "1\n2\n3\n");
    Files.writeString(directory.resolve("page.md"), "");
    Page page = new Page(Path.of("page.md"), List.of(link, "# Here"));
    List<String> headings = List.of("# The read index 2 part", "## The `read index`, 2: part");
    Page other = new Page(Path.of("other.md"), headings);
    return new Links(directory).problems(List.of(page, other));
  }

  @Test
  void mavenCommandWithUnknownNamesIsReported() throws IOException {
    Page page =
        new Page(
            Path.of("page.md"),
            List.of(
                "`./mvnw -pl lesson-09-nothing test`, `mvn -Pnobody test`, `mvn test",
                "-Dtest=NobodyTest`, `io.raftlessons.core.Nobody`",
                "```",
                "./mvnw -q -pl lesson-01-election test \\",
                "  -Dtest='ElectionSimulationTest#nobody'",
                "./mvnw -Pzoo -pl lesson-01-election -Dtest='Election*Test#manySeeds' test",
                "./mvnw -q -pl lesson-01-election -Pzoo -Dzoo.bug=E01",
                "```"));
    assertThat(new Commands(root).problems(List.of(page)))
        .hasSize(6)
        .anyMatch(line -> line.contains("has no Maven goal") && line.endsWith("-Dzoo.bug=E01"))
        .anyMatch(line -> line.contains("no module lesson-09-nothing"))
        .anyMatch(line -> line.contains("no profile nobody"))
        .anyMatch(line -> line.contains("no test NobodyTest"))
        .anyMatch(line -> line.contains("no test ElectionSimulationTest#nobody"))
        .anyMatch(line -> line.contains("no class or package core.Nobody"));
  }

  @Test
  void labCommandWithUnknownNamesIsReported() throws IOException {
    Page page =
        new Page(
            Path.of("page.md"),
            List.of(
                "`./lab`, `./lab 1.3`, `./lab watch 1.3 VotingTest`, `./lab help`, `./lab bug E10`",
                "`./lab start --all`, `./lab start 1.3`, `./lab solution 1.3 --now`, `./lab solution 1.99`",
                "`./lab 1.99`, `./lab hint 1.99`, `./lab bug E00`, `./lab trace nobody`",
                "`./lab play`, `./lab play figure8 --mine`, `./lab play 42 --bug E10`",
                "`./lab play nobody`, `./lab play --bug E00`",
                "`./lab grade week1 --seeds 5`, `./lab zoo E00`, `./lab matrix E10 --quick`",
                "```",
                "../lesson-01-election/lab reference VotingTest#nobody -Dsim.seed=1  # comment",
                "./lab tests",
                "```"));
    assertThat(new Commands(root).problems(List.of(page)))
        .containsExactly(
            "page.md: no exercise 1.99: ./lab solution 1.99",
            "page.md: no exercise 1.99: ./lab 1.99",
            "page.md: no exercise 1.99: ./lab hint 1.99",
            "page.md: no bug E00: ./lab bug E00",
            "page.md: no scenario nobody: ./lab trace nobody",
            "page.md: no scenario nobody: ./lab play nobody",
            "page.md: no bug E00: ./lab play --bug E00",
            "page.md: no bug E00: ./lab zoo E00",
            "page.md: no option --quick: ./lab matrix E10 --quick",
            "page.md: no test VotingTest#nobody: ../lesson-01-election/lab reference"
                + " VotingTest#nobody -Dsim.seed=1  # comment",
            "page.md: no test tests: ./lab tests");
  }

  private List<String> generate(String... lines) throws IOException {
    return generated(List.of(lines));
  }

  private List<String> generated(List<String> lines) throws IOException {
    try (GeneratedPage page = new GeneratedPage(root)) {
      return page.lines(new Page(Path.of("page.md"), lines));
    }
  }
}
