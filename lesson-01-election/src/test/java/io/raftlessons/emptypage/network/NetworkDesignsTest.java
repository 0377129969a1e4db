package io.raftlessons.emptypage.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.TextFile;
import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.course.lab.OwnClassTests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the tests of chapter 3 tell typical mistakes from other right designs. */
@Tag("slow")
class NetworkDesignsTest {
  private static final String STUB = "PeerGrpc.newFutureStub(channel)";
  private static final String DEADLINE = ".withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)";
  private static final String CALL = STUB + DEADLINE + ".deliver(packet);";
  private static final String BLOCKING =
      "try { " + CALL.replace("Future", "Blocking") + " } catch (RuntimeException lost) {}";
  private static final String FIELD = "private final Server server;";
  private static final String CLOSE = "server.shutdownNow();";
  private static final String NEW_THREAD =
      "java.util.concurrent.Executors.newSingleThreadExecutor()";

  private final OwnClassTests tests = new OwnClassTests(OwnClass.NETWORK);

  /** Runs the mistakes side by side, because most of them fail only after a timeout. */
  private final ExecutorService threads = Executors.newCachedThreadPool();

  private final List<Future<?>> runs = new ArrayList<>();

  @AfterEach
  void cleanUp() {
    threads.shutdownNow();
    System.clearProperty("raft.exercises");
  }

  @Test
  void typicalMistakesFailWithTheirHarm() throws Exception {
    mistake("callReachesTheInboxAndGetsAReceipt", "for dead", "response.onCompleted();", "");
    mistake(
        "largePacketArrivesWhole",
        "never catches up",
        ".maxInboundMessageSize(MAX_PACKET_BYTES)",
        "");
    mistake("frozenServerDoesNotBlockTheOthers", "Raft stops", CALL, BLOCKING);
    mistake(
        "frozenServerDoesNotBlockTheOthers",
        "Heartbeats wait",
        FIELD,
        FIELD + "java.util.concurrent.ExecutorService thread = " + NEW_THREAD + ";",
        CALL,
        "thread.execute(() -> {" + BLOCKING + "});",
        CLOSE,
        CLOSE + "thread.shutdownNow();");
    mistake(
        "restartedServerIsReachedWithoutBackoff", "deposes", "channel.resetConnectBackoff();", "");
    mistake("closeFreesThePort", "cannot restart", CLOSE, "");
    mistake(
        "eachCallHasADeadlineOfItsOwn",
        "every packet is lost",
        FIELD,
        FIELD + "io.grpc.Deadline once = io.grpc.Deadline.after(20, TimeUnit.SECONDS);",
        DEADLINE,
        ".withDeadline(once)");
    mistake("eachCallHasADeadlineOfItsOwn", "fill the memory", DEADLINE, "");
    mistake("deadServerDoesNotStopTheSender", "stops two", "newFutureStub", "newBlockingStub");
    mistake("failedCallIsNotRepeated", "run twice", CALL, BLOCKING.replace("{}", "{" + CALL + "}"));
    mistake(
        "packetsShareAConnection",
        "out of ports",
        FIELD,
        FIELD + "List<InetSocketAddress> all;",
        "server =",
        "all = servers; server =",
        "channels.get(to);",
        "NettyChannelBuilder.forAddress(all.get(to)).usePlaintext().build(); channels.add(channel);");
    for (Future<?> run : runs) {
      run.get();
    }
  }

  private void mistake(String test, String harm, String... edits) throws IOException {
    Class<?> variant = tests.variant(edits);
    runs.add(
        threads.submit(
            () ->
                assertThat(tests.failures(variant, test))
                    .as(harm)
                    .singleElement()
                    .asString()
                    .contains(harm)));
  }

  @Test
  void blockingCallsOnAThreadForEachServerPass() throws IOException {
    String field = "List<java.util.concurrent.ExecutorService> threads = new ArrayList<>();";
    Class<?> variant =
        tests.variant(
            FIELD,
            FIELD + field,
            "channels.add(",
            "threads.add(" + NEW_THREAD + "); channels.add(",
            CALL,
            "threads.get(to).execute(() -> {" + BLOCKING + "});",
            CLOSE,
            CLOSE + "threads.forEach(thread -> thread.shutdownNow());");
    assertThat(tests.failures(variant)).isEmpty();
  }

  @Test
  void studentWithCallbacksPassesOurTestsAndTheTestOfTheChapter(@TempDir Path root)
      throws IOException {
    System.setProperty("raft.exercises", root.toString());
    OwnClass own = OwnClass.NETWORK;
    Files.createDirectories(own.file().getParent());
    Files.writeString(own.file(), "throw new UnsupportedOperationException(" + OwnClass.UNWRITTEN);
    assertThatThrownBy(tests::assertPass).hasMessageContaining("MyNetwork.java first");
    Files.writeString(own.file(), "class {");
    assertThatThrownBy(tests::assertPass).hasMessageContaining("MyNetwork.java:1");

    String callback =
        """
        .deliver(packet, new StreamObserver<Receipt>() {
          public void onNext(Receipt receipt) {}
          public void onCompleted() {}
          public void onError(Throwable lost) { channel.resetConnectBackoff(); }
        })
        """;
    Files.writeString(
        own.file(),
        TextFile.readString(own.solutionFile())
            .replace("PlainNetwork", "MyNetwork")
            .replace("channel.resetConnectBackoff();", "")
            .replace("newFutureStub", "newStub")
            .replace(".deliver(packet)", callback));
    String chapter = TextFile.readString(Path.of("chapters/03-network.md"));
    Files.writeString(
        own.testFile(),
        listing(chapter, "package io.")
            .replace("// Your steps", listing(chapter, "TestServer first") + "//"));
    List<String> report = new ArrayList<>();
    assertThat(tests.check(report::add)).as("%s", report).isTrue();
    assertThat(report).contains("passed  stoppedLeaderIsReplaced");
  }

  private static String listing(String chapter, String start) {
    int from = chapter.indexOf(start);
    return chapter.substring(from, chapter.indexOf("```", from));
  }
}
