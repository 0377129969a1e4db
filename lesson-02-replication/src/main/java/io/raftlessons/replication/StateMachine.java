package io.raftlessons.replication;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedWriter;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.util.List;

/**
 * The state that the log replicates (HashiCorp: FSM, BatchingFSM). Every server applies the same
 * commands in the same order, so the state may depend on these commands only. A state machine must
 * not use random numbers, the order of a hash table, or any clock except the time of the command.
 *
 * <p>One loop calls {@link #apply}, {@link #snapshot} and {@link #restore}, so there are never two
 * calls at the same time. The queries of {@code read} run on the same loop.
 *
 * <p>The machine must be empty at each start of its server. A machine that keeps its state, for
 * example in a database, implements {@link DurableStateMachine}. The builder refuses a machine in
 * memory that an earlier server has used, such as a singleton. {@code Raft.create} does not, and
 * applies the commands to it again.
 *
 * <p>An <em>exception</em> below means everything that a call can throw: also an {@link Error}, and
 * a checked exception of Kotlin or Lombok. If a call of {@code apply}, {@code snapshot} or a query
 * has not returned after three seconds, the server logs its stack, and continues to wait.
 */
public interface StateMachine {
  /**
   * A committed command.
   *
   * @param index the index of the command in the log, from 1
   * @param timeMillis the log time. It is the same on every server, and never lower than that of an
   *     earlier command
   * @param data the proposed command; must not be changed
   * @param extensions additional data from {@code applyLog}; usually empty
   */
  record Command(long index, long timeMillis, byte[] data, byte[] extensions) {
    private static final byte[] NONE = new byte[0];

    public Command(long index, long timeMillis, byte[] data) {
      this(index, timeMillis, data, NONE);
    }
  }

  /**
   * Applies committed commands in order. An exception stops the server, which then neither calls
   * the machine again nor takes a snapshot of it. The same holds after a call in which the machine
   * has shut its server down. Do not call {@code System.exit} here: a shutdown hook that stops the
   * server would wait 30 seconds for this call.
   *
   * <p>Commands that have waited for a busy machine arrive together, so the batches differ between
   * servers. Once the server has measured calls of different sizes, it keeps a call to about one
   * election timeout. Until then, as in the replay after a start, a call can take longer.
   *
   * <p>A command is <em>invalid</em> if this version understands it, and every version refuses it.
   * Return a result that says so. A command is <em>unknown</em> if this version cannot tell what it
   * means: its name, a field or a value may come from a later version. Throw {@link
   * UnknownCommandException} then. A server that refused or skipped such a command would keep
   * another state than the upgraded servers, even after its own upgrade.
   *
   * <p>Parse each request of a client before you propose it. A command that no version knows stops
   * every server, at each start.
   *
   * @return one result for each command, in order; never null. The callers get these arrays later
   *     and on another thread, so the machine must not reuse or change them
   */
  List<byte[]> apply(List<Command> batch);

  /**
   * Returns a consistent view of the state. This method must be fast. The view must stay valid
   * while later commands are applied or a snapshot is restored. A view that holds a resource
   * implements {@link ReleasableSnapshot}.
   *
   * <p>If this method or {@link Snapshot#writeTo} throws an exception, the server continues without
   * this snapshot and tries again later. So this method must not change the state.
   */
  Snapshot snapshot();

  /**
   * Replaces the whole state by that of a snapshot. An exception stops the server.
   *
   * <p>The stream is buffered. If a read fails, the stream throws an {@link
   * java.io.UncheckedIOException}, which a {@code Scanner} does not swallow, and the server reports
   * its cause. So roll a transaction back in {@code finally}.
   *
   * @throws IOException if the stream is damaged, or has a format that this version does not know.
   *     The state is undefined then
   */
  void restore(InputStream snapshot) throws IOException;

  /** A view of the state. {@link #ofText} and {@link #ofData} create one. */
  interface Snapshot {
    /** Code that writes a state to a {@code Writer} or a stream, which it need not flush. */
    interface Content<T> {
      void writeTo(T out) throws IOException;
    }

    /**
     * Returns a view that writes text in UTF-8, and then closes the stream. Half of a surrogate
     * pair fails the snapshot, because a restore would return another character.
     */
    static Snapshot ofText(Content<Writer> content) {
      return out -> {
        Writer text = new BufferedWriter(new OutputStreamWriter(out, UTF_8.newEncoder()));
        content.writeTo(text);
        text.close();
      };
    }

    /** Returns a view that writes binary data, and then closes the stream. */
    static Snapshot ofData(Content<DataOutputStream> content) {
      return out -> {
        DataOutputStream data = new DataOutputStream(out);
        content.writeTo(data);
        data.close();
      };
    }

    /**
     * Writes the state. Called on a different thread than {@link StateMachine#apply}. The method
     * may close the stream. A slow call also delays the snapshots that this server sends and
     * receives.
     *
     * <p>The stream is buffered, and the server flushes it. A failed write fails the snapshot, even
     * if this method swallows the exception.
     *
     * <p>The snapshot also fails if this method neither writes to the stream nor closes it, or if
     * it has written through a {@code Writer}, {@code BufferedOutputStream}, {@code
     * DeflaterOutputStream} or {@code ObjectOutputStream} that it has not flushed or closed. Close
     * the outermost one, because the server cannot detect every cut: it misses a buffer that has
     * never been full if other bytes precede it, a gzip stream that is only flushed, and buffers of
     * other classes. It inspects only a sample of the writes of a large snapshot.
     */
    void writeTo(OutputStream out) throws IOException;
  }
}
