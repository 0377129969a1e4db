package io.raftlessons.emptypage.run.ingress;

import com.google.protobuf.ByteString;
import io.raftlessons.emptypage.run.Servers;
import io.raftlessons.emptypage.store.Store.Request;
import io.raftlessons.wire.Envelope;

/**
 * An attempt of an ingress on its way to a store. The gRPC transport never sends a message again,
 * so an attempt that was refused has no copy that could take effect.
 *
 * @param from the number of the node that gets the reply
 * @param id a random number that the reply repeats
 * @param session a name for the {@link SessionTable}, whose id replaces the request's client; "" if
 *     the request keeps its client
 */
record Forwarded(int from, long id, String session, Request request) {
  /** The kinds of replies. */
  enum Reply {
    /** The text is the store's answer. */
    ANSWERED,
    /** The attempt has not reached the store. The text is the number of the likely leader. */
    REFUSED,
    /** The client has used a higher number. */
    OUTDATED,
    /** The idempotency key belongs to another request. */
    KEY_IN_USE,
    /** The store is full, and registers no further session for a read. */
    NO_SESSION
  }

  static Forwarded unwrap(Envelope envelope) {
    String[] words = envelope.getForward().getCommand().toStringUtf8().split(" ", 6);
    int client = Integer.parseInt(words[1]);
    return new Forwarded(
        Servers.number(envelope.getFrom()),
        envelope.getForward().getRequestId(),
        words[0],
        new Request(client, Integer.parseInt(words[2]), words[3], words[4], words[5]));
  }

  Envelope.Builder wrap() {
    String sender = session + " " + request.client() + " " + request.number();
    String text = String.join(" ", sender, request.method(), request.key(), request.value());
    Envelope.Builder envelope = Envelope.newBuilder();
    envelope.getForwardBuilder().setRequestId(id).setCommand(ByteString.copyFromUtf8(text));
    return envelope;
  }

  /** Returns the envelope of a reply, whose result is {@code KIND TEXT}. */
  Envelope.Builder reply(Reply kind, String text) {
    Envelope.Builder envelope = Envelope.newBuilder();
    ByteString result = ByteString.copyFromUtf8(kind + " " + text);
    envelope.getForwardReplyBuilder().setRequestId(id).setResult(result);
    return envelope;
  }
}
