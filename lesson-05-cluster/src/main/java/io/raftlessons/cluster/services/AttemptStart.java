package io.raftlessons.cluster.services;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.services.protocol.ProtocolVersion;
import io.raftlessons.cluster.services.wire.Deployment;
import io.raftlessons.cluster.services.wire.Handler;
import java.util.function.Supplier;

/**
 * Everything that an attempt needs.
 *
 * @param deployment the one with which the invocation has begun. Its journal fits only that code
 * @param path for example {@code /invoke/Counter/add}
 * @param replay builds the {@link #frames} from immutable state, on any thread
 * @param journalSize number of journal entries in the frames
 * @param since log time in milliseconds that orders the attempts that wait for memory
 */
public record AttemptStart(
    String id,
    Deployment deployment,
    Handler handler,
    String path,
    Supplier<ByteString> replay,
    int journalSize,
    long since) {
  /**
   * Builds the Start message and the whole journal. Each call copies the state of the object, so
   * the many starts that can wait between two event loops must not hold their frames.
   */
  public ByteString frames() {
    return replay.get();
  }

  public ProtocolVersion protocol() {
    return ProtocolVersion.ofStored(deployment.getProtocolVersion());
  }

  /** Returns the same without the frames, which may need much memory while the attempt runs. */
  public AttemptStart withoutFrames() {
    return new AttemptStart(
        id, deployment, handler, path, () -> ByteString.EMPTY, journalSize, since);
  }
}
