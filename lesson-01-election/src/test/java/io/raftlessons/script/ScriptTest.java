package io.raftlessons.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the format of scripts and the messages about mistakes in them. */
class ScriptTest {
  private static final String HEAD = "# Title\n# What it shows.\n\n";

  private final ElectionScriptsTest suite = new ElectionScriptsTest();

  private List<List<String>> play(String blocks) {
    return suite.play(Script.parse("x.script", HEAD + blocks));
  }

  private void assertError(String blocks, String message) {
    assertThatThrownBy(() -> play(blocks))
        .isInstanceOf(ScriptException.class)
        .hasMessageStartingWith(message);
  }

  @Test
  void scriptIsParsedIntoProseAndBlocks() {
    String text = HEAD + "# Before.\n#\n# More.\ncluster a\nstate\n----\na: x\n  y\n\nheal\n----\n";
    Script script = Script.parse("x.script", text);
    assertThat(script.title()).isEqualTo("Title");
    assertThat(script.prose()).containsExactly("What it shows.");
    assertThat(script.blocks()).hasSize(2);
    Script.Block first = script.blocks().get(0);
    assertThat(first.prose()).containsExactly("Before.", "", "More.");
    assertThat(first.commands().stream().map(Command::text)).containsExactly("cluster a", "state");
    assertThat(first.expected()).containsExactly("a: x", "  y");
    assertThat(first.line()).isEqualTo(10);
    assertThat(script.blocks().get(1).expected()).isEmpty();
    assertThat(script.with(List.of(first.expected(), List.of()))).isEqualTo(text);
  }

  @Test
  void blanksAtLineEndsAndEmptyLinesBeforeTheTitleAreIgnored() {
    String text = HEAD + "cluster a b\n----\na: x\n\nheal\n----\n";
    assertThat(Script.parse("x.script", text.replace("\n", " \t\r\n")))
        .isEqualTo(Script.parse("x.script", text));
    Command first =
        Script.parse("x.script", "\n" + text.replace("a b", "a\tb"))
            .blocks()
            .get(0)
            .commands()
            .get(0);
    assertThat(first.args()).containsExactly("a", "b");
    assertThat(first.line()).isEqualTo(5);
  }

  @Test
  void failedScriptIsRecordedUpToItsError() {
    Script script =
        Script.parse("x.script", HEAD + "cluster a b\ntimeout a\ndeliver b > a\n----\n");
    assertThat(suite.record(script).recording().texts())
        .contains("asks for pre-votes")
        .endsWith("x.script:6: no such message is in flight");
  }

  @Test
  void invalidScriptIsRejectedWithItsLine() {
    assertError("", "x.script:3: the script has no commands");
    assertError("heal\n", "x.script:4: no ---- after the commands");
    assertError("----\n", "x.script:4: no command before ----");
    assertError("heal\n\n----\n", "x.script:5: expected a command or ----");
    assertError("heal\n# prose\n----\n", "x.script:5: expected a command or ----");
    assertThatThrownBy(() -> Script.parse("x.script", "cluster a\n----\n"))
        .hasMessageStartingWith("x.script:1: a script starts with a title");
  }

  @Test
  void invalidCommandIsRejectedWithTheReason() {
    assertError(
        "heal\ngo home\n----\n",
        "x.script:5: unknown command go; the commands are [cluster, crash, ");
    assertError("cluster a\nwait\n----\n", "x.script:5: usage: wait MILLISECONDS");
    assertError("wait long\n----\n", "x.script:4: not a number: long");
    assertError(
        "cluster a\ntimeout b\n----\n", "x.script:5: unknown server b; the servers are [a]");
    assertError("cluster a\ncluster b\n----\n", "x.script:5: the script already has a cluster");
    assertError(
        "cluster A\n----\n",
        "x.script:4: a server name consists of lower-case letters and digits, unlike A");
    assertError("cluster a b\ncut a - b\n----\n", "x.script:5: expected > or <>, but found -");
    assertError("cluster a b\ndeliver a\n----\n", "x.script:5: name the messages as");
    assertError("cluster a b\ndeliver a > b\n----\n", "x.script:5: no such message is in flight");
    assertError(
        "cluster a b\ntimeout a\ndrop a > b third\n----\n",
        "x.script:6: expected first, last or a number, but found third");
    assertError("cluster a b\nheartbeat a\n----\n", "x.script:5: a is not the leader");
    assertError(
        "cluster a\ntimeout a\ntimeout a\n----\n", "x.script:6: a leader has no election timeout");
    assertError("cluster a b\nrestart a\n----\n", "x.script:5: a is already running");
    assertError("cluster a b\ncrash a\ntimeout a\n----\n", "x.script:6: a is down");
    assertError(
        "cluster a b\nsync a\n----\n", "x.script:5: the disk of a has no write to complete");
    assertError(
        "cluster a b c\ncut a > *\nelect a\n----\n", "x.script:6: a was not elected by [a, b, c]");
  }

  @Test
  void messageToSeveralServersIsOneTraceLine() {
    assertThat(play("cluster a b c\ncut a > c\ntimeout a\nheal\ntimeout b\n----\n").get(0))
        .containsExactly(
            "a: election timeout",
            "  preVotes=[a]",
            "  > b  PreVote term=1",
            "  > c  PreVote term=1 (lost)",
            "b: election timeout",
            "  preVotes=[b]",
            "  > a c  PreVote term=1");
  }

  @Test
  void slowDiskWritesOnlyAfterTheCommandSync() {
    List<List<String>> traces =
        play("cluster a\nslow a\ntimeout a\nstate\n----\n\nsync a\nstate\n----\n");
    assertThat(traces.get(0)).last().asString().startsWith("a: role=CANDIDATE currentTerm=1");
    assertThat(traces.get(1)).last().asString().startsWith("a: role=LEADER currentTerm=1");
  }

  @Test
  void crashLosesWritesThatWereNotSynced() {
    String story = "cluster a b c\nterm a 3\nslow a\ntimeout a\ndeliver a <> b\n";
    String restart = "crash a\nrestart a\n----\n";
    assertThat(play(story + restart).get(0))
        .contains("  writes currentTerm=4 votedFor=a")
        .endsWith("a: restarts with role=FOLLOWER currentTerm=3 votedFor=- leader=-");
    assertThat(play(story + "sync a\n" + restart).get(0))
        .endsWith("a: restarts with role=FOLLOWER currentTerm=4 votedFor=a leader=-");
  }

  private static TraceDifference difference(Script.Block block, String... happened) {
    List<Trace.Line> lines = Stream.of(happened).map(line -> new Trace.Line(line, 0)).toList();
    return new TraceDifference("x.script", block.line(), block.expected(), lines, 0);
  }

  @Test
  void differenceContainsOnlyTheLinesThatDiffer() {
    Script script = Script.parse("x.script", HEAD + "heal\n----\none\ntwo\nthree\n");
    Script.Block block = script.blocks().get(0);
    assertThat(difference(block, "one", "two", "three").isEmpty()).isTrue();
    assertThat(difference(block, "one", "2", "2a", "three").text())
        .isEqualTo("x.script:7:\n  expected: two\n  happened: 2\n  happened: 2a\n");
    assertThat(difference(block, "one").text())
        .isEqualTo("x.script:7:\n  expected: two\n  expected: three\n");
    assertThat(difference(block, "one", "one", "two", "three").text())
        .isEqualTo("x.script:7:\n  happened: one\n");
    assertThat(difference(block, "1", "two", "3").text())
        .isEqualTo(
            """
            x.script:6:
              expected: one
              happened: 1
              expected: three
              happened: 3
            """);
  }

  /** A solution may clear its votes when it becomes leader, or continue to count them. */
  @Test
  void votesAndProgressOfFollowersAreNotCompared() {
    String leads = "  role=LEADER leader=b votes=[b, c] log=[1:1] c=PROBE next 1 match 0";
    Script script = Script.parse("x.script", HEAD + "heal\n----\nb: x\n" + leads + "\n  end\n");
    Script.Block block = script.blocks().get(0);
    String same = "  role=LEADER leader=b log=[1:1]";
    assertThat(difference(block, "b: x", same, "  end").isEmpty()).isTrue();
    assertThat(difference(block, "b: x", same, "  votes=[b, c, d]", "  other").text())
        .isEqualTo("x.script:8:\n  event:    b: x\n  expected:   end\n  happened:   other\n");
    assertThat(difference(block, "b: x", "  role=LEADER", "  end").isEmpty()).isFalse();
  }

  /** An indented line is reported together with the step that it belongs to. */
  @Test
  void differenceInsideAStepNamesTheStep() {
    Script script =
        Script.parse("x.script", HEAD + "heal\n----\na: wakes\n  x\nb: wakes\n  y\n  z\n");
    Script.Block block = script.blocks().get(0);
    assertThat(difference(block, "a: wakes", "  x", "b: wakes", "  Y", "  Z").text())
        .isEqualTo(
            """
            x.script:9:
              event:    b: wakes
              expected:   y
              expected:   z
              happened:   Y
              happened:   Z
            """);
  }

  @Test
  void commandToAStoppedServerReportsWhyItStopped() {
    Actor actor = new Actor("a", new Stage(suite.servers(), suite.wording()), suite.servers(), 1);
    actor.failed(new IllegalStateException("term 1: voted for b, now asked for c"));
    assertThat(actor.state()).isEqualTo("down");
    Command timeout = Command.parse("x.script", 5, "timeout a");
    assertThatThrownBy(() -> actor.host(timeout))
        .hasMessage(
            "x.script:5: a is down because it stopped: term 1: voted for b, now asked for c");
  }
}
