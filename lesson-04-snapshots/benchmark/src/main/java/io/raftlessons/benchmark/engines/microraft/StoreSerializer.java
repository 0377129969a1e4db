package io.raftlessons.benchmark.engines.microraft;

import static io.raftlessons.benchmark.engines.microraft.ModelCodec.MODELS;

import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStoreSerializer;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Encodes the objects that MicroRaft keeps in SQLite. */
final class StoreSerializer implements RaftStoreSerializer {
  @Override
  public Serializer<RaftGroupMembersView> raftGroupMembersViewSerializer() {
    return new StreamSerializer<>(ModelCodec::writeMembers, ModelCodec::readMembers);
  }

  @Override
  public Serializer<RaftEndpoint> raftEndpointSerializer() {
    return new StreamSerializer<>(ModelCodec::writeEndpoint, ModelCodec::readEndpoint);
  }

  @Override
  public Serializer<LogEntry> logEntrySerializer() {
    return new StreamSerializer<>(ModelCodec::writeEntry, ModelCodec::readEntry);
  }

  @Override
  public Serializer<SnapshotChunk> snapshotChunkSerializer() {
    return new StreamSerializer<>(ModelCodec::writeChunk, ModelCodec::readChunk);
  }

  @Override
  public Serializer<RaftEndpointPersistentState> raftEndpointPersistentStateSerializer() {
    return new StreamSerializer<>(
        (out, state) -> {
          ModelCodec.writeEndpoint(out, state.getLocalEndpoint());
          out.writeBoolean(state.isVoting());
        },
        in ->
            MODELS
                .createRaftEndpointPersistentStateBuilder()
                .setLocalEndpoint(ModelCodec.readEndpoint(in))
                .setVoting(in.readBoolean())
                .build());
  }

  @Override
  public Serializer<RaftTermPersistentState> raftTermPersistentState() {
    return new StreamSerializer<>(
        (out, state) -> {
          RaftEndpoint vote = state.getVotedFor();
          out.writeInt(state.getTerm());
          out.writeBoolean(vote != null);
          if (vote != null) {
            ModelCodec.writeEndpoint(out, vote);
          }
        },
        in ->
            MODELS
                .createRaftTermPersistentStateBuilder()
                .setTerm(in.readInt())
                .setVotedFor(in.readBoolean() ? ModelCodec.readEndpoint(in) : null)
                .build());
  }

  private interface Encoder<T> {
    void write(DataOutput out, T value) throws IOException;
  }

  private interface Decoder<T> {
    T read(DataInput in) throws IOException;
  }

  private record StreamSerializer<T>(Encoder<T> encoder, Decoder<T> decoder)
      implements Serializer<T> {
    @Override
    public byte[] serialize(T value) {
      ByteArrayOutputStream bytes = new ByteArrayOutputStream();
      try {
        encoder.write(new DataOutputStream(bytes), value);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return bytes.toByteArray();
    }

    @Override
    public T deserialize(byte[] bytes) {
      try {
        return decoder.read(new DataInputStream(new ByteArrayInputStream(bytes)));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
