package io.raftlessons.kvstore;

import com.google.protobuf.ByteString;
import io.raftlessons.emptypage.replica.StateMachine;
import io.raftlessons.kvstore.wire.Command;
import io.raftlessons.kvstore.wire.NodeMessage;

/**
 * Passes Raft's entries and the other servers' messages to the three parts of one server. Only the
 * {@link ReplicatedState} inside the store server is the same on all servers.
 */
record Node(Forwarder forwarder, StoreServer storeServer, Membership membership)
    implements StateMachine {
  void tick() {
    forwarder.tick();
    storeServer.tick();
    membership.tick();
  }

  @Override
  public void receive(int from, ByteString payload) {
    NodeMessage message = Encoding.decodeMessage(payload);
    switch (message.getKindCase()) {
      case OPEN_SESSION -> storeServer.onOpenSession(from, message.getOpenSession());
      case REQUEST -> storeServer.onRequest(from, message.getRequest());
      case REPLY -> forwarder.onReply(message.getReply());
      case PING -> membership.onPing(from, message.getPing());
      case PONG -> membership.onPong(from, message.getPong());
      case KIND_NOT_SET ->
          throw new IllegalArgumentException("s" + from + " sent an unknown message");
    }
  }

  @Override
  public void apply(String text) {
    Command command = Encoding.decodeCommand(text);
    if (command.hasBarrier()) {
      membership.onBarrier(command.getBarrier());
    } else {
      storeServer.apply(command);
    }
  }

  @Override
  public void readable(int id) {
    storeServer.readable(id);
  }

  @Override
  public String snapshot() {
    return storeServer.snapshot();
  }

  @Override
  public void restore(String snapshot) {
    storeServer.restore(snapshot);
  }
}
