package io.raftlessons.benchmark.engines.microraft;

import static io.raftlessons.benchmark.engines.microraft.MicroRaftEngine.GROUP;
import static io.raftlessons.benchmark.engines.microraft.ModelCodec.MODELS;

import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes a message of MicroRaft as its kind, its sender, its term, and then its other fields. */
final class MessageCodec {
  private static final int APPEND = 1;
  private static final int APPEND_SUCCESS = 2;
  private static final int APPEND_FAILURE = 3;
  private static final int VOTE = 4;
  private static final int VOTE_REPLY = 5;
  private static final int PRE_VOTE = 6;
  private static final int PRE_VOTE_REPLY = 7;
  private static final int START_ELECTION = 8;
  private static final int SNAPSHOT = 9;
  private static final int SNAPSHOT_REPLY = 10;

  private MessageCodec() {}

  static void write(DataOutput out, RaftMessage message) throws IOException {
    if (message instanceof AppendEntriesRequest request) {
      writeHeader(out, APPEND, message);
      out.writeInt(request.getPreviousLogTerm());
      out.writeLong(request.getPreviousLogIndex());
      out.writeLong(request.getCommitIndex());
      out.writeLong(request.getQuerySequenceNumber());
      out.writeLong(request.getFlowControlSequenceNumber());
      writeEntries(out, request.getLogEntries());
    } else if (message instanceof AppendEntriesSuccessResponse response) {
      writeHeader(out, APPEND_SUCCESS, message);
      out.writeLong(response.getLastLogIndex());
      out.writeLong(response.getQuerySequenceNumber());
      out.writeLong(response.getFlowControlSequenceNumber());
    } else if (message instanceof AppendEntriesFailureResponse response) {
      writeHeader(out, APPEND_FAILURE, message);
      out.writeLong(response.getExpectedNextIndex());
      out.writeLong(response.getQuerySequenceNumber());
      out.writeLong(response.getFlowControlSequenceNumber());
    } else if (message instanceof VoteRequest request) {
      writeHeader(out, VOTE, message);
      out.writeInt(request.getLastLogTerm());
      out.writeLong(request.getLastLogIndex());
      out.writeBoolean(request.isSticky());
    } else if (message instanceof VoteResponse response) {
      writeHeader(out, VOTE_REPLY, message);
      out.writeBoolean(response.isGranted());
    } else if (message instanceof PreVoteRequest request) {
      writeHeader(out, PRE_VOTE, message);
      out.writeInt(request.getLastLogTerm());
      out.writeLong(request.getLastLogIndex());
    } else if (message instanceof PreVoteResponse response) {
      writeHeader(out, PRE_VOTE_REPLY, message);
      out.writeBoolean(response.isGranted());
    } else if (message instanceof TriggerLeaderElectionRequest request) {
      writeHeader(out, START_ELECTION, message);
      out.writeInt(request.getLastLogTerm());
      out.writeLong(request.getLastLogIndex());
    } else if (message instanceof InstallSnapshotRequest request) {
      writeHeader(out, SNAPSHOT, message);
      out.writeBoolean(request.isSenderLeader());
      out.writeInt(request.getSnapshotTerm());
      out.writeLong(request.getSnapshotIndex());
      out.writeInt(request.getTotalSnapshotChunkCount());
      writeOptionalChunk(out, request.getSnapshotChunk());
      ModelCodec.writeEndpoints(out, request.getSnapshottedMembers());
      ModelCodec.writeMembers(out, request.getGroupMembersView());
      out.writeLong(request.getQuerySequenceNumber());
      out.writeLong(request.getFlowControlSequenceNumber());
    } else if (message instanceof InstallSnapshotResponse response) {
      writeHeader(out, SNAPSHOT_REPLY, message);
      out.writeLong(response.getSnapshotIndex());
      out.writeInt(response.getRequestedSnapshotChunkIndex());
      out.writeLong(response.getQuerySequenceNumber());
      out.writeLong(response.getFlowControlSequenceNumber());
    } else {
      throw new IllegalArgumentException("unknown message: " + message);
    }
  }

  static RaftMessage read(DataInput in) throws IOException {
    int kind = in.readByte();
    RaftEndpoint sender = ModelCodec.readEndpoint(in);
    int term = in.readInt();
    return switch (kind) {
      case APPEND ->
          MODELS
              .createAppendEntriesRequestBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setPreviousLogTerm(in.readInt())
              .setPreviousLogIndex(in.readLong())
              .setCommitIndex(in.readLong())
              .setQuerySequenceNumber(in.readLong())
              .setFlowControlSequenceNumber(in.readLong())
              .setLogEntries(readEntries(in))
              .build();
      case APPEND_SUCCESS ->
          MODELS
              .createAppendEntriesSuccessResponseBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setLastLogIndex(in.readLong())
              .setQuerySequenceNumber(in.readLong())
              .setFlowControlSequenceNumber(in.readLong())
              .build();
      case APPEND_FAILURE ->
          MODELS
              .createAppendEntriesFailureResponseBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setExpectedNextIndex(in.readLong())
              .setQuerySequenceNumber(in.readLong())
              .setFlowControlSequenceNumber(in.readLong())
              .build();
      case VOTE ->
          MODELS
              .createVoteRequestBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setLastLogTerm(in.readInt())
              .setLastLogIndex(in.readLong())
              .setSticky(in.readBoolean())
              .build();
      case VOTE_REPLY ->
          MODELS
              .createVoteResponseBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setGranted(in.readBoolean())
              .build();
      case PRE_VOTE ->
          MODELS
              .createPreVoteRequestBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setLastLogTerm(in.readInt())
              .setLastLogIndex(in.readLong())
              .build();
      case PRE_VOTE_REPLY ->
          MODELS
              .createPreVoteResponseBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setGranted(in.readBoolean())
              .build();
      case START_ELECTION ->
          MODELS
              .createTriggerLeaderElectionRequestBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setLastLogTerm(in.readInt())
              .setLastLogIndex(in.readLong())
              .build();
      case SNAPSHOT ->
          MODELS
              .createInstallSnapshotRequestBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setSenderLeader(in.readBoolean())
              .setSnapshotTerm(in.readInt())
              .setSnapshotIndex(in.readLong())
              .setTotalSnapshotChunkCount(in.readInt())
              .setSnapshotChunk(readOptionalChunk(in))
              .setSnapshottedMembers(ModelCodec.readEndpoints(in))
              .setGroupMembersView(ModelCodec.readMembers(in))
              .setQuerySequenceNumber(in.readLong())
              .setFlowControlSequenceNumber(in.readLong())
              .build();
      case SNAPSHOT_REPLY ->
          MODELS
              .createInstallSnapshotResponseBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setSnapshotIndex(in.readLong())
              .setRequestedSnapshotChunkIndex(in.readInt())
              .setQuerySequenceNumber(in.readLong())
              .setFlowControlSequenceNumber(in.readLong())
              .build();
      default -> throw new IOException("unknown kind of message: " + kind);
    };
  }

  private static void writeHeader(DataOutput out, int kind, RaftMessage message)
      throws IOException {
    out.writeByte(kind);
    ModelCodec.writeEndpoint(out, message.getSender());
    out.writeInt(message.getTerm());
  }

  private static void writeEntries(DataOutput out, List<LogEntry> entries) throws IOException {
    out.writeInt(entries.size());
    for (LogEntry entry : entries) {
      ModelCodec.writeEntry(out, entry);
    }
  }

  private static List<LogEntry> readEntries(DataInput in) throws IOException {
    int count = in.readInt();
    List<LogEntry> entries = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      entries.add(ModelCodec.readEntry(in));
    }
    return entries;
  }

  private static void writeOptionalChunk(DataOutput out, @Nullable SnapshotChunk chunk)
      throws IOException {
    out.writeBoolean(chunk != null);
    if (chunk != null) {
      ModelCodec.writeChunk(out, chunk);
    }
  }

  private static @Nullable SnapshotChunk readOptionalChunk(DataInput in) throws IOException {
    return in.readBoolean() ? ModelCodec.readChunk(in) : null;
  }
}
