package io.raftlessons.cluster.services.machine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.cluster.services.protocol.wire.InputCommand;
import io.raftlessons.cluster.services.wire.InputPart;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.InvokeHeader;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests calls whose input needs several commands. */
class LongInputTest {
  private final Replica replica = new Replica();

  /** Calls a handler with the first 2 of 6 bytes. */
  private String begin() {
    Invoke options =
        Invoke.newBuilder()
            .setInput(ByteString.copyFromUtf8("ab"))
            .setMissing(4)
            .addHeaders(InvokeHeader.newBuilder().setKey("accept").setValue("*/*"))
            .build();
    return replica.apply(replica.invoke("Greeter/greet", options)).getId();
  }

  private Status add(String id, int offset, String text, long notBefore) {
    return replica
        .apply(
            ServiceCommand.newBuilder()
                .setInputPart(
                    InputPart.newBuilder()
                        .setId(id)
                        .setOffset(offset)
                        .setInput(ByteString.copyFromUtf8(text))
                        .setNotBefore(notBefore)))
        .getStatus();
  }

  private InputCommand input(String id) {
    return Replica.parse(
        InputCommand.getDefaultInstance(), Replica.frames(replica.start(id)).get(1).content());
  }

  @Test
  void callStartsWhenItsInputIsComplete() {
    String id = begin();
    assertThat(add(id, 2, "cd", 0)).isEqualTo(Status.OK);
    assertThat(add(id, 2, "cd", 0)).as("repeated command").isEqualTo(Status.OK);
    assertThat(replica.takeReady()).isEmpty();

    assertThat(add(id, 4, "ef", 0)).isEqualTo(Status.OK);
    assertThat(replica.takeReady()).containsExactly(id);
    assertThat(add(id, 4, "ef", 0)).as("repeated command").isEqualTo(Status.OK);
    assertThat(input(id).getValue().getContent().toStringUtf8()).isEqualTo("abcdef");
    assertThat(input(id).getHeaders(0).getKey()).isEqualTo("accept");
  }

  @Test
  void delayBeginsToCountWhenTheInputIsComplete() {
    String id = begin();
    add(id, 2, "cdef", replica.time + 100_000);
    replica.passTo(replica.time + 99_999);
    assertThat(replica.takeReady()).isEmpty();
    replica.passTo(replica.time + 1);
    assertThat(replica.takeReady()).containsExactly(id);
  }

  @Test
  void callEndsIfItsInputDoesNotArrive() {
    String id = begin();
    replica.passTo(replica.nextDue);
    assertThat(replica.outputOf(id).getFailure().getCode()).isEqualTo(408);
    assertThat(add(id, 2, "cdef", 0)).isEqualTo(Status.OK);
  }

  @Test
  void inputMayTakeLongerThanAMinuteWhileItsPartsArrive() {
    RuleLevel.LATEST.writeTo(replica.room.setRetention(3_600_000));
    String id = begin();
    replica.passTo(replica.time + 59_000);
    add(id, 2, "cd", 0);
    replica.passTo(replica.time + 59_000);
    add(id, 4, "ef", 0);
    assertThat(replica.takeReady()).containsExactly(id);
  }

  @Test
  void snapshotContainsTheBeginningOfAnInput() throws IOException {
    String id = begin();
    Replica.restore(replica.machine, replica.snapshot());
    add(id, 2, "cdef", 0);
    assertThat(input(id).getValue().getContent().toStringUtf8()).isEqualTo("abcdef");
  }

  @ParameterizedTest
  @CsvSource({"V0_9, ABANDONED", "V0_17, UNKNOWN"})
  void timeoutFreesTheKeyOfAnEarlierInputFrom017On(RuleLevel level, Acceptance.State expected) {
    RuleLevel.V0_7.writeTo(replica.room.setRetention(3_600_000));
    Invoke options = Invoke.newBuilder().setIdempotencyKey("order-7").setMissing(4).build();
    replica.apply(replica.invoke("Greeter/greet", options));
    level.writeTo(replica.room);
    replica.passTo(replica.time + 61_000);

    Invoke retry = replica.invoke("Greeter/greet", options).getInvoke();
    assertThat(replica.machine.acceptance(retry).state()).isEqualTo(expected);
  }
}
