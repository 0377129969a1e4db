package io.raftlessons.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests the report of a failed script: a sentence about the first difference, and the recorded step
 * where the servers deviated from the script.
 */
class FailedScriptTest {
  private static final String HEAD = "# Title\n# What it shows.\n\n";
  private static final String START = "without-pre-vote\ncluster a b c\ntimeout a\n";
  private static final String CAMPAIGN =
      "a: election timeout\n"
          + "  role=CANDIDATE currentTerm=1 votedFor=a\n"
          + "  writes currentTerm=1 votedFor=a\n"
          + "  > b c  RequestVote term=1\n"
          + "  votes=[a]\n";

  private final ElectionScriptsTest suite = new ElectionScriptsTest();

  /**
   * Plays a script and checks the sentence about its first difference and the text of the recorded
   * step.
   */
  private void assertFirstDifference(
      String commands, String expected, String sentence, String step) {
    Script script =
        Script.parse("x.script", HEAD + START + commands + "----\n" + CAMPAIGN + expected);
    ScriptSuite.Recorded recorded = suite.record(script);
    TraceDifference first = recorded.run().differences().get(0);
    assertThat(first.sentence()).isEqualTo(sentence);
    assertThat(recorded.recording().texts().get(first.event())).isEqualTo(step);
  }

  @Test
  void grantInsteadOfExpectedRefusalIsReportedAtTheVote() {
    assertFirstDifference(
        "deliver a > b\ndeliver a > c\n",
        """
        b < a  RequestVote term=1
          currentTerm=1 votedFor=a
          writes currentTerm=1 votedFor=a
          > a  RequestVoteReply term=1 granted
        c < a  RequestVote term=1
          > a  RequestVoteReply term=1 refused
        """,
        "c should refuse to vote for a, but it does not",
        "votes for a");
  }

  @Test
  void missingTraceLineIsReportedAtItsStep() {
    assertFirstDifference(
        "deliver a > b\ndeliver b > a\n",
        """
        b < a  RequestVote term=1
          currentTerm=1 votedFor=a
          writes currentTerm=1 votedFor=a
          > a  RequestVoteReply term=1 granted
          > c  RequestVoteReply term=1 granted
        a < b  RequestVoteReply term=1 granted
          role=LEADER leader=a votes=[a, b]
          > b c  AppendEntries term=1
        """,
        "b should vote for c in term 1, but it does not",
        "votes for a");
  }

  @Test
  void differentStateIsReportedWithTheField() {
    assertFirstDifference(
        "state b\n",
        "b: role=FOLLOWER currentTerm=1 votedFor=- leader=-\n",
        "b should have currentTerm=1, but it has currentTerm=0",
        "on disk");
  }

  @Test
  void extraFieldIsReportedInsteadOfTheFieldsThatAgree() {
    assertThat(DifferenceWords.sentence("b < a  AppendEntries", "  leader=a", "  leader=a log=[]"))
        .isEqualTo("b should not change log to [] at this point, but it does");
  }

  @Test
  void extraActionIsReportedBeforeTheStateThatItCauses() {
    assertFirstDifference(
        "deliver a > b\nstate b\n",
        """
        b < a  RequestVote term=1
        b: role=FOLLOWER currentTerm=0 votedFor=- leader=-
        """,
        "b should not change currentTerm to 1 and votedFor to a at this point, but it does",
        "votes for a");
  }

  /**
   * The script stops at a command that finds no message. The lack of this message is only a
   * consequence of the earlier difference.
   */
  @Test
  void stoppedScriptReportsTheDifferenceThatCausedIt() {
    assertFirstDifference(
        "cut a > b\ntimeout b\ndeliver b > a\ndeliver a > b\nheal\n",
        """
        b: election timeout
          > a c  PreVote term=1
        """,
        "b should ask a and c for a pre-vote for term 1, but it does not",
        "campaigns in term 1");
  }

  @Test
  void reportNamesTheDifferenceAndHowToPlayOnAndThePageNamesTheTest() throws IOException {
    Script script =
        Script.parse("x.script", HEAD + START + "state b\n----\n" + CAMPAIGN + "b: down\n");
    List<String> report =
        ScriptTraces.keep(suite, "split-vote", suite.record(script)).lines().toList();
    assertThat(report).element(0).asString().startsWith("b should ");
    assertThat(report).element(1).isEqualTo("continue by hand: ./lab play split-vote");
    assertThat(report).element(2).asString().startsWith("x.script:");
    String page = report.get(report.size() - 1).replaceAll("^trace: |#.*", "");
    assertThat(Files.readString(Path.of(page))).contains("ElectionScriptsTest#splitVote");
  }

  @Test
  void sentenceNamesTheServerAndTheExpectedAction() {
    String step = "a < b  RequestVoteReply term=1 granted";
    assertThat(DifferenceWords.sentence(step, "  role=LEADER votes=[a, b]", ""))
        .isEqualTo("a should become leader, but it does not");
    assertThat(DifferenceWords.sentence(step, "  votes=[a, b]", "  stops: term 1 is over"))
        .isEqualTo("a stopped: term 1 is over");
    assertThat(DifferenceWords.sentence(step, "", "  applies x y"))
        .isEqualTo("a should not apply x y at this point, but it does");
    assertThat(DifferenceWords.sentence(step, "  role=FOLLOWER currentTerm=2", "  currentTerm=2"))
        .isEqualTo("a should become a follower, but it does not");
    assertThat(DifferenceWords.sentence(step, step, ""))
        .isEqualTo("a should receive RequestVoteReply term=1 granted from b, but it does not");
    assertThat(DifferenceWords.sentence(step, "  > b c  AppendEntries term=1", ""))
        .isEqualTo("a should send AppendEntries term=1 to b and c, but it does not");
  }
}
