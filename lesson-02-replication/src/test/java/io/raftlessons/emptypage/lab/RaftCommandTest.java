package io.raftlessons.emptypage.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.exercise.CompilerErrors;
import io.raftlessons.course.lab.LessonCommand;
import io.raftlessons.course.play.PlayServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code ./lab raft} on copies of PlainRaft with one mistake each. */
@Tag("slow")
@Tag("release")
class RaftCommandTest {
  private static final String TICK = "public void tick() {";

  private final Path root;
  private String source = "";
  private boolean passed;

  RaftCommandTest(@TempDir Path root) {
    this.root = root;
  }

  /** Writes PlainRaft as MyRaft. The arguments are pairs of a text and its replacement. */
  private void write(String... edits) throws IOException {
    source = RaftLesson.FIGURE_2.asStudentsClass(TextFile.readString(Variant.PLAIN_RAFT));
    for (int i = 0; i < edits.length; i += 2) {
      assertThat(source).containsOnlyOnce(edits[i]);
      source = source.replace(edits[i], edits[i + 1]);
    }
    Path directory = Files.createDirectories(root.resolve("io/raftlessons/emptypage"));
    Files.writeString(directory.resolve("MyRaft.java"), source);
  }

  private String lineOf(String code) {
    return "(MyRaft.java:" + source.substring(0, source.indexOf(code) + 1).lines().count() + ")";
  }

  private String lab(String... args) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    passed =
        StudentImplementation.whileTesting(
            root,
            () -> {
              try {
                return new RaftCommand(RaftLesson.FIGURE_2, root.resolve("raft.script"))
                    .run(List.of(args), new PrintStream(output, true, UTF_8));
              } catch (IOException | InterruptedException e) {
                throw new AssertionError(e);
              }
            });
    return output.toString(UTF_8);
  }

  @Test
  void harmGoesOnFromASecondVoteToTwoLeadersAndSavesThatStory() throws IOException {
    write("votedFor = from;", "");
    assertThatThrownBy(() -> lab("harm")).hasMessageContaining("Run ./lab raft first");
    assertThat(lab("1")).contains("next    step 2").doesNotContain("both lead");

    assertThat(lab("harm"))
        .containsSubsequence(
            "two leaders", "   1. ", "==> The mistake:", "==> The harm:", "both lead term");
    assertThat(lab("replay")).containsSubsequence("The mistake:", "both lead term");
  }

  @Test
  void startFromOurElectionKeepsTheUnwrittenFileAndRefusesToReplaceAWrittenOne()
      throws IOException {
    Path directory = Files.createDirectories(root.resolve("io/raftlessons/emptypage"));
    String unwritten = "class MyRaft { int votes; " + LessonStep.EMPTY_TICK + " }";
    Path mine = Files.writeString(directory.resolve("MyRaft.java"), unwritten);
    lab("start", "--reference");
    assertThat(directory.resolve("MyRaft.old")).hasContent(unwritten);
    assertThat(lab("1")).contains("30 of 30 points", "chapter 3", "./lab run");

    String written = Files.readString(mine) + "// my work";
    Files.writeString(mine, written);
    assertThatThrownBy(() -> lab("start", "--reference")).hasMessageContaining("stays as it is");
    assertThat(mine).hasContent(written);
  }

  @Test
  void labFindsTheCommand() {
    assertThat(LessonCommand.named("raft")).containsInstanceOf(RaftCommand.class);
  }

  @Test
  void ourSolutionGetsAllPoints() throws IOException {
    write();
    assertThat(lab()).contains("Your own Raft: 100 of 100 points").doesNotContain("Rule:");
    assertThat(passed).isTrue();
  }

  @Test
  void onlyTheCommandCostsShowsTheRowsOfAPassedStage() throws IOException {
    write("HEARTBEAT_TICKS = 5", "HEARTBEAT_TICKS = 10");
    assertThat(lab("1")).doesNotContain("idle ticks");
    String costs = lab("costs", "1");
    assertThat(costs.substring(costs.indexOf("What does it cost?")))
        .containsPattern("messages in 100 idle ticks +40 +80 +57.2 +Followers")
        .doesNotContain("burst");
  }

  @Test
  void costsPrintsTheHintsOfThisLessonAndTunedPrintsTheDifference() {
    assertThat(lab("costs")).contains("hintIndex", "/Progress.java").doesNotContain("snapshot");
    assertThat(lab("tuned"))
        .containsSubsequence("+++ TunedRaft.java of lesson 2", "-      nextIndex[from]--;");
  }

  @Test
  void allStagesAreGradedAndTheFirstFailureAlwaysTellsTheSameStory() throws IOException {
    write("votes.clear();", "");
    String report = lab("story");
    assertThat(report)
        .containsSubsequence(
            "FAILED", "Stage 3", "that of stage 1", "Broken rule: A leader has the votes", "1. s")
        .containsOnlyOnce("Broken rule:")
        .doesNotContain("What does it cost?")
        .isEqualTo(lab("story"));
    assertThat(passed).isFalse();
  }

  @Test
  void timerThatRestartsAtEveryHigherTermCostsFivePoints() throws IOException {
    write("votedFor = NOBODY;", "votedFor = NOBODY; resetElectionTimer();");
    assertThat(lab()).contains("95 of 100", "Broken rule: A higher term alone does not restart");
    assertThat(passed).isTrue();
  }

  @Test
  void exceptionNamesTheLineAndItsCaller() throws IOException {
    write("index == 0 ? 0 : log.get(index - 1)", "log.get(index - 1)");
    assertThat(lab("1"))
        .contains(
            "termAt " + lineOf("log.get(index - 1)"), "called from campaign", "IndexOutOfBounds");
  }

  @Test
  void endlessLoopNamesItsLine() throws IOException {
    write("votes.clear();", "while (me >= 0) { votes.clear(); }");
    assertThat(lab("1")).contains("endless loop in campaign " + lineOf("while (me"));
  }

  @Test
  void endlessLoopIsReportedAlthoughTheStudentCatchesEverything() throws IOException {
    write(TICK, TICK + "\ntry { while (me >= 0) { votes.size(); } } catch (Throwable ignored) { }");
    assertThat(lab("1")).contains("endless loop in tick " + lineOf("while (me"));
  }

  /** The short sleep ends each time, but thousands of runs would take hours. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "Thread.sleep(20);",
        "synchronized (this) { wait(); }",
        "java.nio.channels.Pipe.open().source().read(java.nio.ByteBuffer.allocate(1));"
      })
  @Timeout(value = 30, threadMode = ThreadMode.SEPARATE_THREAD)
  void blockingCallNamesItsLineAndWhatToDoInstead(String blocking) throws IOException {
    write(TICK, TICK + "\ntry { " + blocking + " } catch (Exception e) { return; }");
    assertThat(lab("1"))
        .containsSubsequence(
            "FAILED", "blocks in tick " + lineOf(blocking), "count the calls of tick");
    assertThat(passed).isFalse();
  }

  @Test
  void placeholderThatTheConstructorSavesIsNamedAndPasses() throws IOException {
    write(
        "log = new ArrayList<>(saved.log());",
        "log = new ArrayList<>(saved.log().stream().skip(1).toList()); save();",
        "outside.save(new Saved(currentTerm, votedFor, log));",
        "List<Entry> all = new ArrayList<>(log); all.add(0, new Entry(0, null));"
            + "outside.save(new Saved(currentTerm, votedFor, all));");
    assertThat(lab("3")).contains("placeholder at position 0");
    assertThat(passed).isTrue();
  }

  @Test
  void placeholderThatARestartTurnsIntoAnEntryIsNamed() throws IOException {
    write(
        "outside.save(new Saved(currentTerm, votedFor, log));",
        "List<Entry> all = new ArrayList<>(log); all.add(0, new Entry(0, null));"
            + "outside.save(new Saved(currentTerm, votedFor, all));");
    assertThat(lab("story", "3")).containsSubsequence("FAILED", "add a second placeholder");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "new java.util.Timer();",
        "new Thread(this::tick).start();",
        "java.util.concurrent.Executors.newScheduledThreadPool(1);"
      })
  void classThatStartsThreadsIsNotRun(String start) throws IOException {
    write("votes.clear();", "votes.clear(); if (me < 0) { " + start + " }");
    assertThat(lab("1"))
        .containsSubsequence("A server has no threads", "not allowed", "Raft: 0 of 30")
        .doesNotContain("Stage 1");
    assertThat(passed).isFalse();
  }

  @Test
  void storyThatEndsAtARuleNamesTheSearchForTheHarm() throws IOException {
    write("votes.clear();", "");
    assertThat(lab("story", "1")).contains("./lab harm searches");
  }

  @Test
  void stateInAStaticFieldIsNamed() throws IOException {
    write("private final Set<Integer> votes", "private static final Set<Integer> votes");
    assertThat(lab("1")).contains("static fields have changed: MyRaft.votes.");
    assertThat(passed).isFalse();
  }

  @Test
  void adviceForAnUnrepeatableClassNamesTheOrderOfAHashSet() throws IOException {
    write(
        "outside.send(peer, new RequestVote(currentTerm, log.size(), termAt(log.size())));",
        "peers.add(new int[] {peer}); }} for (int[] each : peers) {{"
            + "outside.send(each[0], new RequestVote(currentTerm, log.size(), termAt(log.size())));",
        "votes.clear();",
        "votes.clear(); Set<int[]> peers = new java.util.HashSet<>();");
    assertThat(lab("story", "1"))
        .containsSubsequence("different results", "HashSet", "hashCode", "LinkedHashSet");
  }

  @Test
  void loopOfAnInitializerDoesNotContinueTheCountOfAnEarlierEndlessLoop() throws IOException {
    write(TICK, TICK + "while (me >= 0) {}");
    assertThat(lab("1")).contains("is in an endless loop");
    write("int ticksLeft;", "int ticksLeft; static int sum; static { while (sum < 3) sum++; }");
    assertThat(lab("1")).contains("30 of 30 points");
  }

  @Test
  void endlessLoopInAnInitializerIsNamed() throws IOException {
    write("int ticksLeft;", "int ticksLeft; static int sum; static { while (sum < 3) {} }");
    assertThatThrownBy(() -> lab("1"))
        .isInstanceOf(UsageException.class)
        .hasMessage("the initializer of a static field is in an endless loop");
  }

  @Test
  void randomNumbersFromElsewhereAreReported() throws IOException {
    write("outside.random(ELECTION_TICKS)", "new java.util.Random().nextInt(ELECTION_TICKS)");
    assertThat(lab("1")).contains("Take random numbers only from outside.random");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          new java.util.Random();                  | new Random       | outside.random
          Runnable clock = System::nanoTime;       | System.nanoTime  | calls of tick
          java.time.Instant.now();                 | Instant.now      | calls of tick
          new Thread(() -> {});                    | new Thread       | calls of tick
          """)
  void randomNumbersClocksAndThreadsAreNamedWithTheirReplacement(
      String code, String call, String instead) throws IOException {
    write("votes.clear();", "if (me < 0) { " + code + " }");
    assertThat(lab("1").lines().findFirst().orElseThrow())
        .startsWith(lineOf(code).replaceAll("[()]", "") + " uses " + call + ". ")
        .contains(instead);
  }

  @Test
  void switchWithPatternsPassesWithoutAWarning() throws IOException {
    write(TICK, TICK + "switch ((Object) me) { case RequestVote _ -> {} default -> {} }");
    assertThat(lab("1")).contains("30 of 30 points").doesNotContain("warning:");
  }

  @Test
  void printsAreHiddenAndMentioned() throws IOException {
    write(TICK, TICK + " System.out.print('.');");
    assertThat(lab("1")).contains("Your prints are hidden", "30 of 30 points");
  }

  @Test
  void compilerErrorShowsItsLine() throws IOException {
    write(TICK, TICK + " undefined++;");
    assertThatThrownBy(this::lab)
        .isInstanceOf(CompilerErrors.class)
        .hasMessageContainingAll("MyRaft.java:", "undefined++");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PlainRaft", "TunedRaft"})
  void classThatUsesOurSolutionIsRefused(String ours) throws IOException {
    String type = "io.raftlessons.emptypage.lesson2." + ours;
    write("this.me = me;", "this.me = me; new " + type + "(me, servers, saved, outside);");
    assertThatThrownBy(this::lab)
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("uses " + ours);
  }

  @Test
  void playOpensTheLastStoryAndLeavesOtherNamesAlone() throws Exception {
    write("votes.clear();", "");
    assertThat(lab("story", "1")).contains("./lab play raft opens this story");
    assertThat(play("figure8")).isEmpty();
    try (PlayServer page = play("raft").orElseThrow();
        InputStream html = URI.create(page.get()).toURL().openStream()) {
      assertThat(new String(html.readAllBytes(), UTF_8))
          .contains("Your own Raft, stage 1", "\"deliver s");
    }
  }

  private Optional<PlayServer> play(String name) {
    return StudentImplementation.whileTesting(
        root,
        () -> {
          try {
            return new RaftCommand(RaftLesson.FIGURE_2, root.resolve("raft.script")).play(name, 0);
          } catch (IOException e) {
            throw new AssertionError(e);
          }
        });
  }

  @Test
  void passedStageNamesTheNextChapter() throws IOException {
    write();
    assertThat(lab("1").lines()).last().asString().contains("Next: chapter");
  }

  @Test
  void classThatTheInstructorsGraderRefusesGetsNoPointsAndFails() throws IOException {
    write("votes.clear();", "votes.clear(); if (me < 0) { new java.util.Scanner(\"\"); }");
    assertThat(lab("1"))
        .containsSubsequence("MyRaft uses java.util.Scanner", "Raft: 0 of 30")
        .doesNotContain("30 of 30", "Next:");
    assertThat(passed).isFalse();
  }

  @Test
  void loggersAreAllowedAndHidden() throws IOException {
    write(
        "private int ticksLeft;",
        "private int ticksLeft;"
            + "static final java.util.logging.Logger LOG = java.util.logging.Logger.getLogger(\"a\");"
            + "static final org.slf4j.Logger SLF4J = org.slf4j.LoggerFactory.getLogger(MyRaft.class);"
            + "static final System.Logger OTHER = System.getLogger(\"b\");",
        TICK,
        TICK
            + "LOG.info(\"tick\"); OTHER.log(System.Logger.Level.INFO, me); System.out.flush();"
            + "SLF4J.warn(\"tick {}\", me);");
    assertThat(lab("1")).contains("Your prints are hidden", "30 of 30 points");
    assertThat(passed).isTrue();
  }

  @Test
  void loggerMayReplaceItsHandlersAndFormatItsRecords() throws IOException {
    write(
        "private int ticksLeft;",
        """
        private int ticksLeft;
        static {
          var logger = java.util.logging.Logger.getAnonymousLogger();
          for (var old : logger.getHandlers()) { logger.removeHandler(old); }
          var console = new java.util.logging.ConsoleHandler();
          console.setFormatter(new java.util.logging.Formatter() {
            public String format(java.util.logging.LogRecord line) {
              return line.getLevel() + " " + line.getMessage();
            }
          });
          logger.addHandler(console);
        }
        """);
    assertThat(lab("1")).contains("30 of 30 points");
  }

  @Test
  void storyOfADeepSearchIsReplayedUntilTheBugIsFixed() throws IOException {
    write("votes.clear();", "");
    assertThat(lab("1", "--deep")).contains("Stage 1 FAILED").doesNotContain("points");
    assertThat(passed).isFalse();
    assertThat(lab("replay")).containsSubsequence("Move 1", "deliver s", "Broken rule: ");
    write();
    assertThat(lab("replay")).doesNotContain("Broken rule");
  }

  @ParameterizedTest
  @CsvSource({"--deep soon, number of seconds", "9 --deep, no stage '9'", "replay, no story"})
  void wrongSearchOrReplayIsRefused(String args, String message) {
    assertThatThrownBy(() -> lab(args.split(" ")))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining(message);
  }

  @Test
  void unknownStageIsRefused() {
    assertThatThrownBy(() -> lab("4"))
        .isInstanceOf(UsageException.class)
        .hasMessageContaining("no stage '4'");
  }
}
