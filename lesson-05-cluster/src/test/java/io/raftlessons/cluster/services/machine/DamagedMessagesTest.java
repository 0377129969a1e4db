package io.raftlessons.cluster.services.machine;

import static io.raftlessons.cluster.services.machine.ServiceMessages.END;
import static io.raftlessons.cluster.services.machine.ServiceMessages.attach;
import static io.raftlessons.cluster.services.machine.ServiceMessages.call;
import static io.raftlessons.cluster.services.machine.ServiceMessages.completePromise;
import static io.raftlessons.cluster.services.machine.ServiceMessages.error;
import static io.raftlessons.cluster.services.machine.ServiceMessages.getPromise;
import static io.raftlessons.cluster.services.machine.ServiceMessages.output;
import static io.raftlessons.cluster.services.machine.ServiceMessages.proposal;
import static io.raftlessons.cluster.services.machine.ServiceMessages.run;
import static io.raftlessons.cluster.services.machine.ServiceMessages.send;
import static io.raftlessons.cluster.services.machine.ServiceMessages.setState;
import static io.raftlessons.cluster.services.machine.ServiceMessages.sleep;
import static io.raftlessons.cluster.services.machine.ServiceMessages.suspension;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.services.protocol.Frame;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends damaged messages of services to the machine. An exception would stop every replica. */
class DamagedMessagesTest {
  private static final int STEPS = 2_000;

  private static final List<Frame> MESSAGES =
      List.of(
          run(1),
          proposal(1, "r"),
          setState("a", "b"),
          sleep(2, 5_000),
          call(3, "Greeter/greet"),
          call(5, "Signup/me/run"),
          call(7, "Counter/a/add"),
          send(9, "Counter/a/add", 0),
          attach(10, "inv_1"),
          getPromise(11, "p"),
          completePromise(12, "p", "r"),
          suspension(2, 3),
          error("e"),
          output("o"),
          END);

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void noMessageOfAServiceStopsTheMachine(long seed) throws IOException {
    Random random = new Random(seed);
    Replica replica = new Replica();
    int attempts = 0;
    for (int step = 0; step < STEPS; step++) {
      List<Invocation> running = replica.machine.invocations(Integer.MAX_VALUE);
      String id =
          running.isEmpty() || random.nextInt(10) == 0
              ? replica.call(random.nextBoolean() ? "Counter/a/add" : "Signup/" + step + "/run")
              : running.get(random.nextInt(running.size())).id();
      if (replica.machine.start(id).isPresent()) {
        attempts++;
        replica.start(id);
        replica.tell(id, damaged(random), damaged(random), damaged(random));
      }
      replica.passTo(replica.time + random.nextInt(1_000));
    }
    assertThat(attempts).as("attempts that received damaged messages").isGreaterThan(STEPS / 20);
    byte[] snapshot = replica.snapshot();
    ServiceMachine restored = new ServiceMachine(Limits.defaults(), new ReferenceSuspensionRules());
    Replica.restore(restored, snapshot);
    assertThat(Replica.snapshot(restored)).isEqualTo(snapshot);
  }

  /** Returns a message in which up to two bytes have changed, sometimes with another type. */
  private static Frame damaged(Random random) {
    Frame frame = MESSAGES.get(random.nextInt(MESSAGES.size()));
    byte[] content = frame.content().toByteArray();
    for (int changes = random.nextInt(3); changes > 0 && content.length > 0; changes--) {
      content[random.nextInt(content.length)] = (byte) random.nextInt(256);
    }
    int type = random.nextInt(10) == 0 ? 0x0400 + random.nextInt(0x18) : frame.type();
    return new Frame(type, 0, ByteString.copyFrom(content));
  }
}
