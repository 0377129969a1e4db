package io.raftlessons.emptypage.check;

import io.raftlessons.emptypage.RaftServer.Message;

/**
 * A message on its way.
 *
 * @param cause the id of the move in which the message was sent. It identifies the message even
 *     after other moves are removed
 * @param nth how many messages that move had sent to the same server before
 */
record Sent(int cause, int nth, int from, int to, Message message) {
  String inWords() {
    return Words.server(to) + " < " + Words.server(from) + "  " + Words.message(message);
  }
}
