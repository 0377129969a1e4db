package io.raftlessons.cluster.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.cluster.node.SimulatedPartitions;
import io.raftlessons.cluster.services.wire.Invoke;
import io.raftlessons.cluster.services.wire.Kill;
import io.raftlessons.cluster.services.wire.ServiceCommand;
import io.raftlessons.cluster.services.wire.ServiceReply;
import io.raftlessons.replication.keyvalue.KeyValueCommands;
import io.raftlessons.replication.keyvalue.wire.KeyValueCommand;
import io.raftlessons.replication.keyvalue.wire.Reply;
import io.raftlessons.replication.keyvalue.wire.Request;
import org.junit.jupiter.api.Test;

/** Tests which commands a leader refuses while the cluster is full. */
class FullClusterTest {
  /** Stands for the result of a command that is not refused. */
  private static final byte[] APPENDED = {1};

  /** How full the cluster is, in percent. */
  private long percent;

  /** The state that fills one percent of the heap. */
  private final double one =
      0.01 / SimulatedPartitions.capacity("node-1", 1L << 30, () -> 1).ratio();

  private final Capacity capacity =
      SimulatedPartitions.capacity("node-1", 1L << 30, () -> 1 + (long) (percent * one));

  private byte[] append(KeyValueCommand.Builder command) {
    return capacity.refusal(command.build().toByteArray()).orElse(APPENDED);
  }

  private byte[] append(Request request) {
    return append(KeyValueCommand.newBuilder().setRequest(request));
  }

  private byte[] append(ServiceCommand.Builder command) {
    return append(KeyValueCommand.newBuilder().setService(command.build().toByteString()));
  }

  private void refuses(Request request) throws InvalidProtocolBufferException {
    Reply reply = Reply.parseFrom(append(request));
    assertThat(reply.getStatus()).as(request::toString).isEqualTo(Reply.Status.FULL);
    assertThat(reply.getText()).startsWith("the cluster is 100 % full");
  }

  @Test
  void fullClusterRefusesWhatAddsDataAndAppendsDeletions() throws Exception {
    Request keyedRead = KeyValueCommands.withIdempotencyKey(KeyValueCommands.get("S/k"), "i");
    percent = 99;
    assertThat(append(KeyValueCommands.put("S/k", "1"))).isEqualTo(APPENDED);
    percent = 101;
    refuses(KeyValueCommands.put("S/k", "1"));
    refuses(KeyValueCommands.compareAndSet("S/k", null, "1"));
    refuses(KeyValueCommands.append("S/k", "1"));
    refuses(KeyValueCommands.add("S/k", 1));
    refuses(keyedRead); // The state machine would store its answer.
    assertThat(append(KeyValueCommands.delete("S/k"))).isEqualTo(APPENDED);
    assertThat(capacity.refusal(KeyValueCommands.openSession())).isEmpty();
  }

  /** Otherwise no node could take over a partition, and deletions would fail, too. */
  @Test
  void fullClusterStoresItsOwnValues() {
    percent = 200;
    assertThat(append(KeyValueCommands.compareAndSet("/log/1/0", null, "1"))).isEqualTo(APPENDED);
  }

  @Test
  void registeredServicesCanBeCalledUntilTheClusterIsAtItsReserve() throws Exception {
    ServiceCommand.Builder call =
        ServiceCommand.newBuilder().setInvoke(Invoke.getDefaultInstance());
    percent = 109;
    assertThat(append(call)).isEqualTo(APPENDED);
    percent = 111;
    ServiceReply reply = ServiceReply.parseFrom(append(call));
    assertThat(reply.getStatus()).isEqualTo(ServiceReply.Status.FULL);
    assertThat(reply.getText()).startsWith("the cluster is 110 % full");
    assertThat(append(ServiceCommand.newBuilder().setKill(Kill.getDefaultInstance())))
        .isEqualTo(APPENDED);
  }
}
