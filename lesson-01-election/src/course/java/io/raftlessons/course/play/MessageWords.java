package io.raftlessons.course.play;

import io.raftlessons.wire.AppendEntries;
import io.raftlessons.wire.AppendEntriesReply;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Envelope;
import java.util.List;

/** Says what a message means, in words that need no knowledge of Raft. */
public final class MessageWords {
  private MessageWords() {}

  /** Returns the meaning of a message, as its sender would say it. */
  public static String of(Envelope message) {
    return switch (message.getBodyCase()) {
      case PRE_VOTE -> "Would you vote for me?";
      case PRE_VOTE_REPLY ->
          message.getPreVoteReply().getGranted() ? "Yes, I would" : "No, I would not";
      case REQUEST_VOTE -> "Please vote for me";
      case REQUEST_VOTE_REPLY ->
          message.getRequestVoteReply().getGranted()
              ? "Yes, you have my vote"
              : "No, I refuse my vote";
      case APPEND_ENTRIES -> append(message.getAppendEntries());
      case APPEND_ENTRIES_REPLY -> reply(message.getAppendEntriesReply());
      case INSTALL_SNAPSHOT -> "Replace your log by this snapshot";
      case INSTALL_SNAPSHOT_REPLY -> "I have the snapshot";
      case TIMEOUT_NOW -> "Take over: campaign now";
      case SUBMIT ->
          message.getSubmit().getCommandsCount() == 0
              ? "Have my commands arrived?"
              : "Append my commands";
      case SEGMENT_MESSAGE -> SegmentWords.of(message.getSegmentMessage());
      case FORWARD ->
          message.getForward().hasQuery()
              ? "Which segments are there?"
              : "Replace the list of segments";
      default -> "";
    };
  }

  private static String append(AppendEntries request) {
    return request.getEntriesCount() == 0
        ? "I am the leader"
        : "Store " + entries(request.getEntriesList());
  }

  private static String entries(List<Entry> entries) {
    long first = entries.get(0).getIndex();
    long last = first + entries.size() - 1;
    return first == last ? "entry " + first : "entries " + first + " to " + last;
  }

  private static String reply(AppendEntriesReply reply) {
    if (!reply.getSuccess()) {
      // Every log has the entry 0, so the reason must be the term.
      return reply.getPrevLogIndex() == 0
          ? "No, I do not follow you"
          : "No, I lack entry " + reply.getPrevLogIndex();
    }
    long last = reply.getPrevLogIndex() + reply.getCount();
    return reply.getCount() == 0 ? "Yes, I follow you" : "I have stored entry " + last;
  }
}
