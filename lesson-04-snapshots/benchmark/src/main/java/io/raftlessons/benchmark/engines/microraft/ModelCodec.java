package io.raftlessons.benchmark.engines.microraft;

import io.microraft.RaftEndpoint;
import io.microraft.model.RaftModelFactory;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes the objects of MicroRaft that occur both in messages and in the store. */
final class ModelCodec {
  static final RaftModelFactory MODELS = new DefaultRaftModelFactory();

  /** The operation that a new leader appends. All other operations are arrays of bytes. */
  static final String NEW_TERM = "new term";

  // These values replace the length of an operation that is not an array.
  private static final int NULL_LENGTH = -1;
  private static final int NEW_TERM_LENGTH = -2;

  private ModelCodec() {}

  static void writeEndpoint(DataOutput out, RaftEndpoint endpoint) throws IOException {
    out.writeByte(Endpoint.idOf(endpoint));
  }

  static RaftEndpoint readEndpoint(DataInput in) throws IOException {
    return new Endpoint(in.readByte());
  }

  static void writeEndpoints(DataOutput out, Collection<RaftEndpoint> endpoints)
      throws IOException {
    out.writeByte(endpoints.size());
    for (RaftEndpoint endpoint : endpoints) {
      writeEndpoint(out, endpoint);
    }
  }

  static List<RaftEndpoint> readEndpoints(DataInput in) throws IOException {
    List<RaftEndpoint> endpoints = new ArrayList<>();
    for (int left = in.readByte(); left > 0; left--) {
      endpoints.add(readEndpoint(in));
    }
    return endpoints;
  }

  static void writeEntry(DataOutput out, LogEntry entry) throws IOException {
    out.writeLong(entry.getIndex());
    out.writeInt(entry.getTerm());
    writeOperation(out, entry.getOperation());
  }

  static LogEntry readEntry(DataInput in) throws IOException {
    return MODELS
        .createLogEntryBuilder()
        .setIndex(in.readLong())
        .setTerm(in.readInt())
        .setOperation(readOperation(in))
        .build();
  }

  static void writeMembers(DataOutput out, RaftGroupMembersView members) throws IOException {
    out.writeLong(members.getLogIndex());
    writeEndpoints(out, members.getMembers());
    writeEndpoints(out, members.getVotingMembers());
  }

  static RaftGroupMembersView readMembers(DataInput in) throws IOException {
    return MODELS
        .createRaftGroupMembersViewBuilder()
        .setLogIndex(in.readLong())
        .setMembers(readEndpoints(in))
        .setVotingMembers(readEndpoints(in))
        .build();
  }

  static void writeChunk(DataOutput out, SnapshotChunk chunk) throws IOException {
    out.writeLong(chunk.getIndex());
    out.writeInt(chunk.getTerm());
    writeOperation(out, chunk.getOperation());
    out.writeInt(chunk.getSnapshotChunkIndex());
    out.writeInt(chunk.getSnapshotChunkCount());
    writeMembers(out, chunk.getGroupMembersView());
  }

  static SnapshotChunk readChunk(DataInput in) throws IOException {
    return MODELS
        .createSnapshotChunkBuilder()
        .setIndex(in.readLong())
        .setTerm(in.readInt())
        .setOperation(readOperation(in))
        .setSnapshotChunkIndex(in.readInt())
        .setSnapshotChunkCount(in.readInt())
        .setGroupMembersView(readMembers(in))
        .build();
  }

  private static void writeOperation(DataOutput out, @Nullable Object operation)
      throws IOException {
    if (operation instanceof byte[] bytes) {
      out.writeInt(bytes.length);
      out.write(bytes);
    } else if (operation == null) {
      out.writeInt(NULL_LENGTH);
    } else if (operation.equals(NEW_TERM)) {
      out.writeInt(NEW_TERM_LENGTH);
    } else {
      throw new IllegalArgumentException("unknown operation: " + operation);
    }
  }

  private static @Nullable Object readOperation(DataInput in) throws IOException {
    int length = in.readInt();
    if (length < 0) {
      return length == NEW_TERM_LENGTH ? NEW_TERM : null;
    }
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    return bytes;
  }
}
