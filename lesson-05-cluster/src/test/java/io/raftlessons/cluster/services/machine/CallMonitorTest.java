package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.services.machine.ServiceMessages.error;
import static io.raftlessons.cluster.services.machine.ServiceMessages.run;
import static io.raftlessons.cluster.services.machine.ServiceMessages.sleep;
import static io.raftlessons.cluster.services.machine.ServiceMessages.suspension;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.cluster.router.VirtualLoop;
import io.raftlessons.cluster.services.monitor.CallMonitor;
import io.raftlessons.cluster.services.monitor.CallReport.Counts;
import io.raftlessons.cluster.services.monitor.HandlerName;
import io.raftlessons.cluster.services.monitor.PostponedSlots;
import io.raftlessons.cluster.services.wire.Control.Action;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Handler;
import io.raftlessons.cluster.services.wire.PutDeployment;
import io.raftlessons.cluster.services.wire.Service;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.runtime.CapturedLog;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Lets a monitor watch one partition, whose leader and services are the test. */
class CallMonitorTest {
  private static final HandlerName GREET = new HandlerName("Greeter", "greet");

  @AutoClose private final CapturedLog log = new CapturedLog(CallMonitor.class.getPackageName());
  private final Replica replica = new Replica();
  private final VirtualLoop loop = new VirtualLoop();
  private boolean leads = true;
  private CallMonitor monitor = newMonitor();

  private CallMonitor newMonitor() {
    CallMonitor created =
        new CallMonitor(
            loop,
            List.of(replica.machine),
            number -> leads,
            () -> OptionalLong.of(replica.time),
            () -> 1);
    created.start();
    return created;
  }

  /** Waits for the delay of a call, and starts its next attempt. */
  private String attempt(String id) {
    long notBefore = replica.statusOf(id).getNotBefore();
    if (notBefore > 0) {
      replica.passTo(notBefore);
    }
    replica.start(id);
    monitor.attemptStarts(0, id);
    return id;
  }

  private String fail(String id, int times) {
    for (int i = 0; i < times; i++) {
      replica.tell(attempt(id), error("database is down"));
    }
    return id;
  }

  private void pass(int seconds) {
    monitor.accept(0, replica.events);
    replica.events.clear();
    loop.advance(Duration.ofSeconds(seconds).toNanos());
  }

  private List<Counts> counts() {
    pass(1);
    return monitor.report().handlers();
  }

  private List<String> problems() {
    pass(1);
    return monitor.report().problems();
  }

  private List<String> lines() {
    pass(1);
    return log.messages();
  }

  @Test
  void callThatFailsUntilItPausesLogsItsFirstFailureAndItsPause() {
    String id = fail(replica.call("Greeter/greet"), 1);
    assertThat(lines()).hasSize(1);
    fail(id, 69);

    assertThat(counts()).containsExactly(new Counts(GREET, 0, 0, 70, 0, 1, 0));
    assertThat(lines())
        .containsExactly(
            "call %s of Greeter/greet has failed and will be retried. Error: database is down"
                .formatted(id),
            "call %s of Greeter/greet is paused after failure 70; 'cluster invocations %s --resume' continues it. Error: database is down"
                .formatted(id, id));
    assertThat(problems())
        .singleElement()
        .asString()
        .contains("Greeter/greet are paused", "--resume");
  }

  @Test
  void callThatAnOperatorHasPausedIsANoteAndNoProblemEvenAfterSomeFailures() {
    replica.control(fail(replica.call("Greeter/greet"), 6), Action.PAUSE, "");

    assertThat(counts()).containsExactly(new Counts(GREET, 0, 0, 6, 0, 0, 1));
    assertThat(problems()).isEmpty();
    assertThat(monitor.report().notes()).singleElement().asString().contains("Greeter/greet");
    assertThat(lines()).noneMatch(line -> line.contains("paused"));
  }

  @Test
  void callThatItsFailuresHavePausedStaysAProblemUnderAnotherPolicyUntilItIsResumed() {
    replica.room.setRetention(1_000).setVersion06(true);
    String id = fail(replica.call("Greeter/greet"), 70);
    Deployment.Builder patient =
        Replica.deployment(replica.statusOf(id).getDeployment()).toBuilder();
    for (Service.Builder service : patient.getServicesBuilderList()) {
      service
          .getHandlersBuilderList()
          .forEach(one -> one.getRetryPolicyBuilder().setMaxAttempts(99));
    }
    replica.apply(
        ServiceCommand.newBuilder()
            .setPutDeployment(PutDeployment.newBuilder().setDeployment(patient)));
    replica.control(id, Action.PAUSE, "");
    assertThat(problems()).hasSize(1);

    replica.control(id, Action.RESUME, "");
    replica.control(id, Action.PAUSE, "");
    assertThat(problems()).isEmpty();
  }

  @Test
  void longJournalLogsOneWarningAtFourFifthsAndOneAtItsEnd() {
    String id = attempt(replica.call("Greeter/greet"));
    addSteps(id, 7_999);
    assertThat(lines()).isEmpty();
    addSteps(id, 2_000);
    assertThat(lines())
        .singleElement()
        .asString()
        .contains(id, "Greeter/greet", "80 %", "8001 of 10000 entries", "a new call");
    assertThat(problems()).isEmpty();

    addSteps(id, 1);
    assertThat(lines())
        .hasSize(2)
        .last()
        .asString()
        .contains(id, "Greeter/greet was ended by the limit", "10000 entries", "a new call");
  }

  private void addSteps(String id, int steps) {
    IntStream.range(0, steps).forEach(step -> replica.tell(id, ServiceMessages.run(step)));
  }

  private void store(String key, int bytes) {
    String id = attempt(replica.call("Counter/" + key + "/add"));
    replica.tell(
        id,
        ServiceMessages.setState("s", "x".repeat(bytes)),
        ServiceMessages.output(""),
        ServiceMessages.END);
  }

  @Test
  void objectLogsAWarningOnlyWhenItPassesFourFifths() {
    store("a", 830_000);
    store("a", 840_000);
    store("a", 850_000);
    assertThat(lines())
        .singleElement()
        .asString()
        .contains("Counter/add", "840033 of 1048576 bytes", "several objects");
  }

  @Test
  void callsThatALimitEndsGetFiveLinesAMinuteAndACount() {
    IntStream.range(0, 8).forEach(key -> store("k" + key, 1 << 20));
    pass(60);
    assertThat(lines())
        .hasSize(6)
        .last()
        .asString()
        .startsWith("3 more calls of Counter/add were ended by a limit");
  }

  @Test
  void followerShowsACallThatALimitHasEndedAsAProblemAndThenAsANote() {
    leads = false;
    replica.tell(
        replica.callAndStart("Counter/secret/add"),
        ServiceMessages.setState("s", "x".repeat(1 << 20)));
    assertThat(problems())
        .singleElement()
        .asString()
        .contains("the state of one object", "Counter/add")
        .doesNotContain("secret");
    assertThat(monitor.report().notes()).isEmpty();
    assertThat(lines()).isEmpty();

    replica.time += Duration.ofMinutes(10).toMillis();
    assertThat(problems()).isEmpty();
    assertThat(monitor.report().notes()).singleElement().asString().contains("Counter/add");
    replica.time += Duration.ofDays(1).toMillis();
    pass(1);
    assertThat(monitor.report().notes()).isEmpty();
  }

  @Test
  void longKeyIsReportedAsALimitButAMissingKeyIsNot() {
    replica.tell(attempt(replica.call("Greeter/relay")), ServiceMessages.call(2, "Counter/add"));
    assertThat(problems()).isEmpty();
    String target = "Counter/" + "k".repeat(1_025) + "/add";
    replica.tell(attempt(replica.call("Greeter/relay")), ServiceMessages.call(2, target));
    assertThat(lines()).singleElement().asString().contains("length of a key", "1025", "1024");
  }

  @Test
  void problemEndsWhenTheResumedCallSucceeds() {
    String id = fail(replica.call("Greeter/greet"), 70);
    assertThat(problems()).hasSize(1);
    replica.control(id, Action.RESUME, "");
    replica.finish(attempt(id), "hello");

    assertThat(problems()).isEmpty();
    assertThat(counts()).containsExactly(new Counts(GREET, 1, 0, 70, 0, 0, 0));
  }

  @Test
  void callKeepsFailingFromItsFifthFailureOn() {
    String id = fail(replica.call("Greeter/greet"), 4);
    assertThat(problems()).isEmpty();
    fail(id, 1);

    assertThat(problems()).singleElement().asString().contains("Greeter/greet keep failing");
    assertThat(counts()).containsExactly(new Counts(GREET, 0, 0, 5, 1, 0, 0));
  }

  @Test
  void callOfAnUnreachableServiceKeepsFailingAfterAMinuteAndHidesItsKey() {
    replica.fail(attempt(replica.call("Counter/anna/add")), "connection refused");
    replica.time += 60_000;

    assertThat(problems()).singleElement().asString().contains("Counter/add keep failing");
    assertThat(lines()).singleElement().asString().contains("refused").doesNotContain("anna");
  }

  @Test
  void callThatWaitsForPostponedAttemptsDoesNotBlameItsServiceUntilItFailsAgain() {
    String id = attempt(fail(replica.call("Greeter/greet"), 5));
    replica.waitForPostponedSlots(id, PostponedSlots.WAITS);
    replica.time += 60_000;
    assertThat(problems()).isEmpty();

    replica.fail(id, "connection refused");
    assertThat(problems()).singleElement().asString().contains("keep failing");
  }

  @Test
  void waitForPostponedAttemptsIsRecognizedWhateverItsWordsFromRuleLevel020On() {
    RuleLevel.V0_20.writeTo(replica.room.setRetention(600_000));
    String id = attempt(fail(replica.call("Greeter/greet"), 5));
    assertThat(problems()).singleElement().asString().contains("keep failing");

    replica.waitForPostponedSlots(id, "any other words");
    assertThat(problems()).isEmpty();
  }

  @Test
  void callThatSuspendsAfterAFailureIsNoProblem() {
    String id = attempt(replica.call("Greeter/greet"));
    replica.tell(id, sleep(1, 86_400_000), error("once"));
    replica.tell(attempt(id), suspension(1));
    replica.time += 3_600_000;

    assertThat(problems()).isEmpty();
  }

  @Test
  void failuresWithProgressBetweenThemAreAllCountedButLoggedOnce() {
    String id = replica.call("Greeter/greet");
    for (int step = 1; step <= 3; step++) {
      replica.tell(attempt(id), run(step), error("step " + step));
    }
    assertThat(counts()).containsExactly(new Counts(GREET, 0, 0, 3, 0, 0, 0));
    assertThat(lines()).hasSize(1);
  }

  @Test
  void killedCallCountsAsFailed() {
    replica.kill(attempt(replica.call("Greeter/greet")));
    assertThat(counts()).containsExactly(new Counts(GREET, 0, 1, 0, 0, 0, 0));
  }

  @Test
  void newLeaderReportsStuckCallsButDoesNotLogThemAgain() {
    fail(replica.call("Greeter/greet"), 70);
    String failing = fail(replica.call("Greeter/greet"), 5);
    List<String> before = lines();
    monitor = newMonitor();
    fail(failing, 1);

    assertThat(counts()).containsExactly(new Counts(GREET, 0, 0, 1, 1, 1, 0));
    assertThat(lines()).isEqualTo(before);
  }

  @Test
  void formerLeaderDoesNotReportTheFailuresOfOtherNodes() {
    String id = attempt(replica.call("Greeter/greet"));
    leads = false;
    replica.fail(id, "at another node");

    assertThat(lines()).isEmpty();
    assertThat(counts()).containsExactly(new Counts(GREET, 0, 0, 0, 0, 0, 0));
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void tenThousandFailuresLogSixLinesAndHideNoOtherHandler() {
    for (int call = 0; call < 10_000; call++) {
      fail(replica.call("Greeter/greet"), 1);
    }
    assertThat(lines()).hasSize(5);
    fail(replica.call("Greeter/flaky"), 1);
    assertThat(lines()).hasSize(6).last().asString().contains("Greeter/flaky");
    pass(60);
    assertThat(lines()).hasSize(7).last().asString().startsWith("9995 more calls of Greeter/greet");
    fail(replica.call("Greeter/greet"), 1);
    assertThat(lines()).hasSize(8);
  }

  @Test
  void errorOfAServiceStaysOneShortLine() {
    String text = "one\r\n12:00 INFO forged\u001b[2J\u2028\u0085\u202e{}" + "x".repeat(900);
    replica.tell(attempt(replica.call("Greeter/greet")), error(text));

    assertThat(lines())
        .singleElement()
        .asString()
        .contains("Error: one 12:00 INFO forged [2J {}xxx")
        .hasSizeLessThan(420);
  }

  @Test
  void handlersBeyondTheLimitCountAsOther() {
    Deployment.Builder many = Replica.deployment("dp_2").toBuilder();
    for (int number = 0; number < 250; number++) {
      many.getServicesBuilder(0).addHandlers(Handler.newBuilder().setName("h" + number));
    }
    replica.register(many.build());
    for (int number = 0; number < 250; number++) {
      fail(replica.call("Greeter/h" + number), 5);
    }
    assertThat(counts()).hasSize(201).contains(new Counts(HandlerName.OTHER, 0, 0, 250, 50, 0, 0));
    assertThat(problems()).singleElement().asString().contains("and of other handlers");
  }
}
