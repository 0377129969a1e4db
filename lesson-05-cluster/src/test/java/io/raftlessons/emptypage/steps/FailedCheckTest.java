package io.raftlessons.emptypage.steps;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.steps.StepResult;
import io.raftlessons.emptypage.archive.Bucket;
import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.lesson5.PlainArchive;
import io.raftlessons.emptypage.lesson5.PlainIngress;
import io.raftlessons.emptypage.lesson5.PlainRaft;
import io.raftlessons.emptypage.lesson5.PlainStore;
import io.raftlessons.emptypage.store.Store;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the report of a failed check, on our solutions with one changed method. */
class FailedCheckTest {
  private static final Implementation RAFT =
      Implementation.of((Implementation.Constructor) PlainRaft::new).withStore(PlainStore::new);

  /** The new body of a method. */
  private interface Body {
    Object run(Method ours, Object[] arguments) throws Throwable;
  }

  /** Our method, on our object. */
  private interface Method {
    Object call(Object... arguments) throws Throwable;
  }

  private final List<String> printed = new ArrayList<>();

  @ParameterizedTest
  @EnumSource(names = {"ELECTION", "REPLICATION", "CRASHES", "MEMBERS", "SNAPSHOTS", "STORE"})
  void exceptionInAnyScriptLeavesARuleAsTheExpectation(Goal goal) {
    for (StepCheck check : ChapterChecks.of(goal)) {
      for (StepCheck.Script script : check.scripts()) {
        for (int call : List.of(1, 2, 30)) {
          StepResult result = new StepCheck(check.step(), List.of(script)).run(throwingAt(call));

          assertThat(String.join("\n", result.details()))
              .doesNotContain("without an exception", "runs to its end");
        }
      }
    }
  }

  @Test
  void exceptionBeforeTheLastMoveShowsTheMovesThatTheRuleNeeds() {
    assertThat(details(Goal.ELECTION, 3, throwingAt(2)))
        .containsSubsequence(
            "s0 ticks until its election timeout.",
            "(not reached) s0 receives from s2: RequestVoteReply",
            "Expected: s0 leads, because its own vote and that of s2 are a majority",
            "Seen:     s0 throws");
  }

  @Test
  void exceptionInAnExchangeNamesTheInput() {
    assertThat(details(Goal.REPLICATION, 1, throwingAt(150)))
        .containsPattern("for a while. The check stops when s\\d (ticks|receives from s\\d: )");
  }

  @Test
  void exceptionInApplyNamesTheCommand() {
    Implementation raft = withStore("apply", (ours, arguments) -> Integer.parseInt("PUT"));

    assertThat(details(Goal.STORE, 1, raft))
        .contains("Expected: The store answers \"a\"")
        .containsOnlyOnce("s0 serves")
        .containsPattern("The applied command is \".*PUT.*k.*a\"");
  }

  @Test
  void moveThatIsNotReachedTellsNoReaction() {
    Implementation raft = withStore("restore", (ours, arguments) -> Integer.parseInt("keys"));

    assertThat(details(Goal.STORE, 2, raft)).contains("(not reached) s0 serves c901 #1 GET k.\n");
  }

  @Test
  void retriesAndTheTextOfASnapshotAreShown() {
    assertThat(details(Goal.STORE, 1, withStore("request", (ours, arguments) -> null)))
        .contains("the client sends it 3 times");
    assertThat(details(Goal.STORE, 2, withStore("snapshot", (ours, arguments) -> "no\nkeys")))
        .contains("restores it: \"no\\nkeys\"");
  }

  @Test
  void ingressShowsTheLostAnswerInTheMiddleOfARunAndItsPrintsOnce() {
    Ingress.Factory neverUnknown =
        (me, servers, outside) -> {
          printed.add("start");
          Body notDone =
              (ours, arguments) -> {
                outside.notDone((int) arguments[0]);
                return null;
              };
          return new PlainIngress(
              me, servers, changed(Ingress.IngressOutside.class, outside, "unknown", notDone));
        };

    StepResult result = run(Goal.INGRESS, 5, Implementation.ofIngress(neverUnknown));

    assertThat(result.details()).anyMatch(line -> line.endsWith("The answer is lost."));
    assertThat(result.printed()).containsExactly("start");
  }

  @Test
  void archiveShowsTheReplyBeforeItsExceptionAndOnlyTheFramesAndPrintsOfThatRun() {
    List<Bucket> writers = new ArrayList<>();
    Implementation archive =
        Implementation.ofArchive(
            bucket -> {
              Body failsInANewServer =
                  (ours, arguments) -> {
                    Object found = ours.call(arguments);
                    if (!writers.contains(bucket)) {
                      printed.add("found");
                      throw new IllegalStateException("a mistake");
                    }
                    return found;
                  };
              Body put =
                  (ours, arguments) -> {
                    writers.add(bucket);
                    return ours.call(arguments);
                  };
              Bucket watched = changed(Bucket.class, bucket, "put", put);
              return new PlainArchive(changed(Bucket.class, watched, "get", failsInANewServer));
            });

    StepResult result = run(Goal.ARCHIVE, 2, archive);

    assertThat(String.join("\n", result.details()))
        .containsPattern("get .* -> .*\nExpected:")
        .contains("a new server throws in ", "called from restore")
        .doesNotContain("called from publish");
    assertThat(result.printed()).containsExactly("found");
  }

  private String details(Goal goal, int step, Implementation implementation) {
    return String.join("\n", run(goal, step, implementation).details());
  }

  private StepResult run(Goal goal, int step, Implementation implementation) {
    return ChapterChecks.of(goal).get(step - 1).run(implementation, this::takePrints);
  }

  private List<String> takePrints() {
    List<String> taken = List.copyOf(printed);
    printed.clear();
    return taken;
  }

  /** Returns our Raft and our store, one of whose calls throws. */
  private static Implementation throwingAt(int failingCall) {
    AtomicInteger calls = new AtomicInteger();
    return RAFT.guardedBy(
        call -> {
          if (calls.incrementAndGet() == failingCall) {
            throw new IllegalStateException("a mistake");
          }
          call.run();
        });
  }

  private static Implementation withStore(String method, Body body) {
    return RAFT.withStore(outside -> changed(Store.class, new PlainStore(outside), method, body));
  }

  private static <T> T changed(Class<T> type, T object, String name, Body body) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          Method ours = given -> method.invoke(object, given);
          try {
            return method.getName().equals(name) ? body.run(ours, arguments) : ours.call(arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
