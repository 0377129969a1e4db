package io.raftlessons.replication;

import io.raftlessons.replication.BatchCodec.Link;
import io.raftlessons.replication.SegmentList.Segment;
import io.raftlessons.runtime.Disk;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.runtime.StoreLock;
import io.raftlessons.runtime.ThreadEventLoop;
import io.raftlessons.wire.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A log in append-only files of limited size, the segments.
 *
 * <p><b>Writes.</b> {@link #write} only collects entries. {@link #sync} writes them as one batch,
 * with one call, and syncs the file. So each batch is synced before the next one is written, and a
 * crash can damage only the last batch, in whatever order the disk writes its sectors. Each batch
 * contains the position and the checksum of the previous one. If the collected entries exceed
 * {@link Options#maxBatchBytes}, {@link #write} writes and syncs them itself.
 *
 * <p><b>Zeros.</b> A sync is faster in a file that was filled with zeros, because the file does not
 * grow. But then each byte is written twice, which pays only for small batches. So the {@link
 * Preallocator} fills the next segment only if the active one gets many batches. Under a load of
 * large batches, the segments begin empty and grow, outside the page cache if the disk can do that
 * ({@link Disk#openUncached}). When the batches become small again, the store leaves a growing
 * segment as soon as the next one is filled.
 *
 * <p><b>Truncation</b> does not change what is in the files. A batch that begins at or below the
 * last index replaces the entries from there on, and recovery reads the batches in the order in
 * which they were written. A batch is either complete or it does not count. So after a crash the
 * log is the old one or the new one and has no gap, and the entries before the truncated ones are
 * not touched. (A store that truncates its files from front to back can leave gaps; see pull
 * request 119 of braft.) Replaced entries take space until their segment is deleted.
 *
 * <p><b>Recovery</b> removes an unfinished last batch, and overwrites it durably with zeros before
 * anything is appended. Any other difference from what was written causes a {@link
 * LogDamagedException}, and so does a log that ends before the {@link SyncedMark}. There is one
 * limit. If the store was not closed properly and its last batch is damaged later, recovery takes
 * the batch for an unfinished write and removes it.
 *
 * <p><b>Files</b>: {@code <sequence>-<first index>.log}, {@code synced} (the mark), and the
 * temporary files {@code next.prepared}, {@code segment.tmp} and {@code synced.tmp}. While the
 * store is open, {@code log.lock} is locked, so no other process and no other store can open it.
 *
 * <p>The methods may block. Any thread may close the store at any time. If a sync fails because the
 * disk is full, every later call fails, as after any other failure. When the store is opened again
 * and there is space, it contains everything that was synced.
 */
public final class SegmentedLogStore implements LogStore {
  private static final String PREPARED = "next.prepared";
  private static final String TEMPORARY = "segment.tmp";

  /** The size of a batch whose zeros cost as much time as they save in its sync, as measured. */
  private static final int LARGE_BATCH_BYTES = 64 << 10;

  /** A smaller segment is always filled, because it holds too few batches to judge the load. */
  private static final int SMALL_SEGMENT_BYTES = 1 << 20;

  /**
   * The settings of a store.
   *
   * @param directory the name on the disk; created if it does not exist
   * @param segmentBytes the size of a segment, 512 bytes to 256 MiB. A larger batch gets a larger
   *     segment
   * @param maxEntryBytes the size of the largest entry, serialized, 1 to {@code maxBatchBytes}
   * @param maxBatchBytes how many bytes are collected before the store writes them without a call
   *     of {@link SegmentedLogStore#sync}, 1 to 32 MiB
   */
  public record Options(String directory, int segmentBytes, int maxEntryBytes, int maxBatchBytes) {
    public Options {
      boolean sane =
          !directory.isEmpty()
              && segmentBytes >= 512
              && segmentBytes <= 256 << 20
              && maxEntryBytes >= 1
              && maxEntryBytes <= maxBatchBytes
              && maxBatchBytes <= 32 << 20;
      if (!sane) {
        throw new IllegalArgumentException(
            String.format(
                Locale.ROOT,
                "out of range: segments of %d, entries of %d, batches of %d bytes in '%s'",
                segmentBytes,
                maxEntryBytes,
                maxBatchBytes,
                directory));
      }
    }

    /** Returns options with segments of 16 MiB, entries up to 4 MiB, and batches up to 8 MiB. */
    public static Options defaults(String directory) {
      return new Options(directory, 16 << 20, 4 << 20, 8 << 20);
    }
  }

  private final Disk disk;
  private final StoreLock lock;
  private final Options options;
  private final Preallocator preallocator;
  private final SegmentList segments;
  private final BatchCodec codec = new BatchCodec();
  private final int recoveredTornBytes;
  private final int largeBatchBytes;
  private long firstSegment;
  private Link tail;

  /**
   * Whether the file of the active segment was not filled with zeros, and grows with each batch.
   */
  private boolean growing;

  /**
   * Entries that were written but not synced. They replace the log from {@link #pendingFrom} on.
   */
  private final List<Entry> pending = new ArrayList<>();

  private long pendingFrom;
  private int pendingBytes;
  private boolean hasPending;
  private @Nullable Throwable failure;

  /** The loop that prepares segments, if this store created it; otherwise null. */
  private @Nullable ThreadEventLoop ownLoop;

  private SegmentedLogStore(
      Disk disk,
      StoreLock lock,
      EventLoop preallocation,
      Options options,
      int largeBatchBytes,
      SegmentRecovery.Recovered recovered) {
    this.disk = disk;
    this.lock = lock;
    this.options = options;
    this.largeBatchBytes = largeBatchBytes;
    this.growing = recovered.fileBytes() < options.segmentBytes();
    this.segments = recovered.segments();
    this.tail = recovered.tail();
    this.firstSegment = recovered.mark().firstSegment();
    this.recoveredTornBytes = recovered.tornBytes();
    this.preallocator =
        new Preallocator(disk, preallocation, path(PREPARED), options.segmentBytes());
  }

  /**
   * Opens the log in a directory, and creates one if there is none.
   *
   * @param preallocation a loop that fills the next segment with zeros. It must not be the caller's
   *     loop
   * @throws LogDamagedException if the log is not what was written
   * @throws IOException if the log cannot be read, or if another store has it open
   */
  public static SegmentedLogStore open(Disk disk, EventLoop preallocation, Options options)
      throws IOException {
    boolean alwaysFilled = options.segmentBytes() < SMALL_SEGMENT_BYTES;
    return open(disk, preallocation, options, alwaysFilled ? Integer.MAX_VALUE : LARGE_BATCH_BYTES);
  }

  /** Opens the log with another {@link #LARGE_BATCH_BYTES}, for tests with small segments. */
  static SegmentedLogStore open(
      Disk disk, EventLoop preallocation, Options options, int largeBatchBytes) throws IOException {
    disk.createDirectories(options.directory());
    StoreLock lock = StoreLock.take(disk, options.directory() + "/log");
    try {
      SegmentRecovery.Recovered recovered =
          SegmentRecovery.recover(
              disk, options.directory(), List.of(PREPARED, TEMPORARY, SyncedMark.TEMPORARY));
      SegmentedLogStore store =
          new SegmentedLogStore(disk, lock, preallocation, options, largeBatchBytes, recovered);
      store.preallocator.start();
      return store;
    } catch (IOException | RuntimeException e) {
      lock.closeAfter(e);
      throw e;
    }
  }

  /**
   * Opens the log like {@link #open(Disk, EventLoop, Options)}, and starts a thread that prepares
   * the next segment. {@link #close} ends the thread.
   */
  public static SegmentedLogStore open(Disk disk, Options options) throws IOException {
    ThreadEventLoop preallocation = new ThreadEventLoop(options.directory() + "-preallocation");
    try {
      SegmentedLogStore store = open(disk, preallocation, options);
      store.ownLoop = preallocation;
      return store;
    } catch (IOException | RuntimeException e) {
      preallocation.close();
      throw e;
    }
  }

  @Override
  public int maxEntryBytes() {
    return options.maxEntryBytes();
  }

  /** Returns how many bytes of an unfinished write were removed when the store was opened. */
  public int recoveredTornBytes() {
    return recoveredTornBytes;
  }

  @Override
  public long firstIndex() throws IOException {
    return use(this::first);
  }

  @Override
  public long lastIndex() throws IOException {
    return use(this::last);
  }

  private long first() {
    long first = segments.firstIndex();
    if (!hasPending || (first != 0 && first < pendingFrom)) {
      return first;
    }
    return pending.isEmpty() ? 0 : pendingFrom;
  }

  private long last() {
    if (!hasPending) {
      return segments.lastIndex();
    }
    return first() == 0 ? 0 : pendingFrom + pending.size() - 1;
  }

  @Override
  public List<Entry> read(long from, long maxBytes) throws IOException {
    return use(() -> entries(from, maxBytes));
  }

  /**
   * {@inheritDoc}
   *
   * <p>This store knows the runs that it found when it was opened.
   */
  @Override
  public Optional<CommandRun> commandRunAt(long index) throws IOException {
    return use(() -> segments.runs().at(index).filter(run -> isLive(index, run.lastIndex())));
  }

  private boolean isLive(long from, long to) {
    return first() > 0 && from >= first() && (!hasPending || to < pendingFrom);
  }

  private List<Entry> entries(long from, long maxBytes) throws IOException {
    LogStoreChecks.readable(from, first(), last());
    EntryCollector collected = new EntryCollector(from, maxBytes);
    segments.read(collected, hasPending ? pendingFrom - 1 : Long.MAX_VALUE);
    while (!collected.full() && hasPending && collected.next() < pendingFrom + pending.size()) {
      collected.offer(pending.get((int) (collected.next() - pendingFrom)));
    }
    return collected.entries();
  }

  /**
   * {@inheritDoc}
   *
   * @throws IllegalArgumentException if {@code from} is not allowed, the entries are not
   *     consecutive, or one is larger than {@link Options#maxEntryBytes}. Nothing was written then
   */
  @Override
  public void write(long from, List<Entry> entries) throws IOException {
    use(() -> collect(from, entries));
  }

  private void collect(long from, List<Entry> entries) throws IOException {
    LogStoreChecks.writable(from, entries, first(), last());
    for (Entry entry : entries) {
      if (entry.getSerializedSize() > options.maxEntryBytes()) {
        throw new IllegalArgumentException(
            String.format(
                Locale.ROOT,
                "entry %d has %d bytes, and Options.maxEntryBytes of this log store is %d",
                entry.getIndex(),
                entry.getSerializedSize(),
                options.maxEntryBytes()));
      }
    }
    if (entries.isEmpty() && from > last()) {
      return;
    }
    if (hasPending && from > pendingFrom + pending.size()) {
      // The log was cut to nothing and continues at another index, which takes two batches.
      syncPending();
    }
    cutPending(from);
    for (Entry entry : entries) {
      int bytes = BatchCodec.entryBytes(entry);
      if (!pending.isEmpty() && pendingBytes + bytes > options.maxBatchBytes()) {
        syncPending();
        cutPending(entry.getIndex());
      }
      pending.add(entry);
      pendingBytes += bytes;
    }
  }

  private void cutPending(long from) {
    if (!hasPending || from < pendingFrom) {
      hasPending = true;
      pendingFrom = from;
      clearPending();
      return;
    }
    List<Entry> cut = pending.subList((int) (from - pendingFrom), pending.size());
    for (Entry entry : cut) {
      pendingBytes -= BatchCodec.entryBytes(entry);
    }
    cut.clear();
  }

  private void clearPending() {
    pending.clear();
    pendingBytes = 0;
  }

  @Override
  public void sync() throws IOException {
    use(this::syncPending);
  }

  private void syncPending() throws IOException {
    if (hasPending) {
      poisonOnFailure(this::writeBatch);
    }
  }

  private void writeBatch() throws IOException {
    int size = BatchCodec.batchBytes(pendingBytes);
    if (segments.isEmpty() || !fitsActive(size) || gainsFromEarlyRoll()) {
      roll();
    }
    Segment active = segments.active();
    if (active.batches() == largeBatchesPerSegment()) {
      preallocator.start(); // Large batches would have filled the segment already.
    }
    BatchCodec.Header batch =
        codec.encode(active.header().sequence(), tail, pendingFrom, pending, pendingBytes);
    active.file().writeAt(active.end(), codec.encoded());
    active.file().sync();
    segments.added(batch);
    tail = new Link(active.end(), batch.crc());
    hasPending = false;
    clearPending();
  }

  private boolean fitsActive(int size) {
    Segment active = segments.active();
    return !active.hasBatches() || active.end() + size <= options.segmentBytes();
  }

  private int largeBatchesPerSegment() {
    return options.segmentBytes() / largeBatchBytes;
  }

  /**
   * Returns whether small batches go to a growing segment with much room, although a filled one is
   * ready. A light load would otherwise have slow syncs until that segment is full.
   */
  private boolean gainsFromEarlyRoll() {
    Segment active = segments.active();
    return growing
        && active.batches() > largeBatchesPerSegment()
        && options.segmentBytes() - active.end() > largeBatchBytes
        && preallocator.isReady();
  }

  private void roll() throws IOException {
    if (!segments.isEmpty()) {
      segments.active().file().endAppends();
    }
    long sequence = segments.isEmpty() ? firstSegment : segments.active().header().sequence() + 1;
    SegmentHeader header = new SegmentHeader(sequence, pendingFrom, tail);
    String path = path(header.name());
    Disk.File prepared = preallocator.take();
    String made = prepared == null ? path(TEMPORARY) : preallocator.path();
    Disk.File file = prepared == null ? disk.openUncached(made) : prepared;
    growing = prepared == null;
    segments.add(new Segment(path, header, file));
    file.writeAt(0, header.encode());
    file.sync();
    disk.rename(made, path);
    disk.syncDirectory(options.directory());
    saveMark();
  }

  private void saveMark() throws IOException {
    if (!segments.isEmpty()) {
      Segment active = segments.active();
      new SyncedMark(firstSegment, active.header().sequence(), active.end(), segments.lastIndex())
          .save(disk, options.directory());
    }
  }

  /**
   * {@inheritDoc}
   *
   * <p>This store deletes only whole segments. But if no entry above {@code index} is left, it
   * becomes empty, and the next write may begin at any index. This method also syncs all earlier
   * writes.
   */
  @Override
  public void deletePrefix(long index) throws IOException {
    use(() -> deleteUpTo(index));
  }

  private void deleteUpTo(long index) throws IOException {
    long last = last();
    if (last == 0 || index < first()) {
      return;
    }
    if (index >= last) {
      collect(first(), List.of());
    }
    syncPending();
    poisonOnFailure(() -> drop(segments.droppable(index)));
  }

  private void drop(int count) throws IOException {
    if (count == 0) {
      return;
    }
    // Save the mark first. After that the old segments are not needed, and it does not matter in
    // which order they disappear in a crash.
    firstSegment = segments.get(count).header().sequence();
    saveMark();
    for (int i = 0; i < count; i++) {
      Segment segment = segments.removeOldest();
      segment.close();
      disk.delete(segment.path());
    }
    disk.syncDirectory(options.directory());
  }

  /** Waits until a running call has ended, syncs what was written, and closes the files. */
  @Override
  public void close() throws IOException {
    lock.close(
        () -> {
          try {
            if (failure == null) {
              syncPending();
              poisonOnFailure(this::saveMark);
            }
          } finally {
            closeFiles();
          }
        });
  }

  private void closeFiles() throws IOException {
    try {
      preallocator.close();
    } finally {
      segments.close();
      ThreadEventLoop own = ownLoop;
      if (own != null) {
        own.execute(own::close); // after the task that closes an unfinished file
      }
    }
  }

  private String path(String name) {
    return options.directory() + "/" + name;
  }

  /** Runs a call, unless the store is closed or an earlier write has failed. */
  private <T> T use(StoreLock.Query<T> call) throws IOException {
    return lock.run(
        () -> {
          if (failure != null) {
            throw new IOException("the log store stopped after a failure: " + failure, failure);
          }
          return call.run();
        });
  }

  private void use(StoreLock.Work call) throws IOException {
    use(
        () -> {
          call.run();
          return lock;
        });
  }

  /**
   * Runs a write. If it fails, every later call fails too, because the content of the disk is
   * unknown, and a second sync could report success although data was lost.
   */
  private void poisonOnFailure(StoreLock.Work work) throws IOException {
    try {
      work.run();
    } catch (IOException | RuntimeException | Error e) {
      failure = e;
      throw e;
    }
  }
}
