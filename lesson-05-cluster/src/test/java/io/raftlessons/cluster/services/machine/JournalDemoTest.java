package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.services.machine.ServiceMessages.proposal;
import static io.raftlessons.cluster.services.machine.ServiceMessages.run;
import static io.raftlessons.cluster.services.machine.ServiceMessages.sleep;
import static io.raftlessons.cluster.services.machine.ServiceMessages.suspension;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Prints how a call is suspended and woken. Exercise 5.6 shows this run. */
class JournalDemoTest {
  /** The ids of the results of the handler's two actions. */
  private static final int CHARGE = 1;

  private static final int TIMER = 2;

  private final Replica replica = new Replica();
  private final String call = replica.begin("Greeter/greet");
  private final long wakeAt = replica.time + 30_000;

  @Test
  void suspendedCallContinuesWhenItsTimerEnds() {
    chargeAndSleep();
    suspend();
    endTimer();
    assertThat(replica.takeReady()).containsExactly(call);
  }

  private void chargeAndSleep() {
    replica.tell(call, run(CHARGE), proposal(CHARGE, "receipt 815"));
    print("the handler charges the card");
    replica.tell(call, sleep(TIMER, wakeAt));
    replica.requestEnded = true; // no further result reaches this attempt
    print("the handler starts a timer");
  }

  private void suspend() {
    replica.tell(call, suspension(TIMER));
    print("the service suspends the call");
  }

  private void endTimer() {
    replica.passTo(wakeAt);
    print("the timer ends");
  }

  private void print(String event) {
    String status = replica.statusOf(call).getStatus().name();
    System.out.println(event + ": " + status + ", " + replica.journalSize(call) + " entries");
  }
}
