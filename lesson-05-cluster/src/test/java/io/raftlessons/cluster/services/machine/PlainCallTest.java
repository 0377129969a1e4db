package io.raftlessons.cluster.services.machine;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.services.AttemptStart;
import io.raftlessons.cluster.services.ServiceEvent;
import io.raftlessons.cluster.services.protocol.Frame;
import io.raftlessons.cluster.services.protocol.MessageType;
import io.raftlessons.cluster.services.protocol.wire.InputCommand;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.InvokeHeader;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply.Status;
import java.util.List;
import org.junit.jupiter.api.Test;

class PlainCallTest {
  private final Replica replica = new Replica();

  @Test
  void callTakesTwoCommands() {
    String id = replica.call("Greeter/greet");
    assertThat(replica.takeReady()).containsExactly(id);

    replica.start(id);
    replica.tell(id, ServiceMessages.output("Hello"), ServiceMessages.END);
    assertThat(replica.events)
        .containsExactly(
            new ServiceEvent.Ended(
                id, "Greeter", "greet", ServiceMessages.output("Hello").content()));
    assertThat(replica.textOf(id)).isEqualTo("Hello");
    assertThat(replica.machine.invocations(Integer.MAX_VALUE)).isEmpty();
  }

  @Test
  void attemptGetsTheInputAndAllHeaders() {
    Invoke options =
        Invoke.newBuilder()
            .setInput(ByteString.copyFromUtf8("\"World\""))
            .addHeaders(InvokeHeader.newBuilder().setKey("accept").setValue("*/*"))
            .build();
    String id = replica.apply(replica.invoke("Greeter/greet", options)).getId();
    AttemptStart start = replica.start(id);
    assertThat(start.path()).isEqualTo("/invoke/Greeter/greet");
    assertThat(start.deployment().getId()).isEqualTo("dp_1");
    assertThat(start.journalSize()).isEqualTo(1);

    List<Frame> frames = Replica.frames(start);
    assertThat(frames)
        .extracting(Frame::type)
        .containsExactly(MessageType.START, MessageType.INPUT);
    assertThat(Replica.startMessage(start).getKnownEntries()).isEqualTo(1);
    InputCommand input = Replica.parse(InputCommand.getDefaultInstance(), frames.get(1).content());
    assertThat(input.getValue().getContent().toStringUtf8()).isEqualTo("\"World\"");
    assertThat(input.getHeaders(0).getKey()).isEqualTo("accept");
    assertThat(input.getHeaders(0).getValue()).isEqualTo("*/*");
  }

  @Test
  void repeatedInvokeCreatesNothing() {
    ServiceCommand.Builder invoke = replica.invoke("Greeter/greet");
    assertThat(replica.apply(invoke).getCreated()).isTrue();
    String id = invoke.getInvoke().getId();
    assertThat(replica.apply(invoke).getCreated()).isFalse();

    replica.start(id);
    replica.finish(id, "Hello");
    assertThat(replica.apply(invoke).getCreated()).isFalse();
    assertThat(replica.textOf(id)).isEqualTo("Hello");
  }

  @Test
  void callOfAnUnknownHandlerIsRefused() {
    for (String target : List.of("Greeter/nobody", "Nobody/greet")) {
      assertThat(replica.apply(replica.invoke(target)).getStatus()).isEqualTo(Status.NOT_FOUND);
    }
  }

  @Test
  void callNeedsAKeyIfAndOnlyIfTheServiceHasKeys() {
    assertThat(replica.apply(replica.invoke("Counter/add")).getText())
        .isEqualTo("Counter needs a key");
    assertThat(replica.apply(replica.invoke("Greeter/me/greet")).getText())
        .isEqualTo("Greeter has no keys");
  }
}
