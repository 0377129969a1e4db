package io.raftlessons.sim;

import io.raftlessons.sim.SimDisk.CrashMode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A simulated file: its content on disk, its content as the running server sees it, and the changes
 * between the two. A file does not know its name, because names belong to directories.
 */
final class SimFile implements SimNode {
  static final int MAX_SIZE = Integer.MAX_VALUE - 16;

  /** A write; or a change of the size, if there is no data. */
  private static final class Change {
    final long start;
    final int position;
    final byte @Nullable [] data;

    /** When a sync has made this change durable; {@code Long.MAX_VALUE} if none has. */
    long durableAt = Long.MAX_VALUE;

    /** Whether a failed sync has silently dropped this change. */
    boolean dropped;

    Change(long start, int position, byte @Nullable [] data) {
      this.start = start;
      this.position = position;
      this.data = data;
    }

    void applyTo(SimImage image) {
      if (data == null) {
        image.resize(position);
      } else {
        image.write(position, data, 0, data.length);
      }
    }

    int sizeAfter(int before) {
      return data == null ? position : Math.max(before, position + data.length);
    }
  }

  /** Changes that may not be on disk yet, in order. */
  private final ArrayDeque<Change> pending = new ArrayDeque<>();

  /** The content that is certainly on disk. */
  private SimImage durable = new SimImage();

  /** The content as the running server sees it. */
  private SimImage view = new SimImage();

  /**
   * Whether the file has a name in the running server's view. A file without a name takes up no
   * space.
   */
  boolean linked = true;

  SimImage view() {
    return view;
  }

  @Override
  public SimFile copy() {
    SimFile copy = new SimFile();
    copy.durable = durable.copy();
    copy.view = durable.copy();
    return copy;
  }

  void write(long start, int position, byte[] data) {
    change(new Change(start, position, data));
  }

  void resize(long start, int size) {
    change(new Change(start, size, null));
  }

  private void change(Change change) {
    pending.add(change);
    change.applyTo(view);
  }

  /** Marks all changes so far as durable from this time on, when a sync ends. */
  void synced(long end) {
    for (Change change : pending) {
      change.durableAt = Math.min(change.durableAt, end);
    }
  }

  /**
   * Drops the changes that a failed sync should have written. The kernel may treat them as written
   * after the failure: no later sync writes them, but reads still show them until the machine goes
   * down.
   */
  void dropUnsynced() {
    for (Change change : pending) {
      change.dropped |= change.durableAt == Long.MAX_VALUE;
    }
  }

  /**
   * Applies changes that no crash can undo any more, because none can happen before {@code world}.
   *
   * @return a time before which the disk can no longer simulate a crash; {@code Long.MIN_VALUE} if
   *     there is none
   */
  long settle(long world) {
    long relied = Long.MIN_VALUE;
    for (Change change = pending.peek();
        change != null && change.start < world && (change.dropped || change.durableAt <= world);
        change = pending.peek()) {
      pending.remove();
      if (change.dropped) {
        relied = Math.max(relied, change.start + 1);
      } else {
        change.applyTo(durable);
        relied = Math.max(relied, change.durableAt);
      }
    }
    return relied;
  }

  void crash(long at, CrashMode mode, RandomGenerator random, SimDiskLosses losses) {
    List<Change> unsure = new ArrayList<>();
    for (Change change : pending) {
      if (change.start >= at) {
        continue;
      }
      if (change.dropped) {
        losses.writesLost++;
      } else if (change.durableAt <= at) {
        change.applyTo(durable);
      } else {
        unsure.add(change);
      }
    }
    pending.clear();
    if (!unsure.isEmpty()) {
      switch (mode.orOneOf(random)) {
        case DROP_ALL -> losses.writesLost += unsure.size();
        case TORN -> tear(unsure, random, losses);
        case REORDERED -> reorder(unsure, random, losses);
        default -> unsure.forEach(change -> change.applyTo(durable));
      }
    }
    view = durable.copy();
    linked = true;
  }

  /**
   * Keeps the changes up to a random point. The change at that point keeps only the beginning of
   * its data.
   */
  private void tear(List<Change> unsure, RandomGenerator random, SimDiskLosses losses) {
    int cut = random.nextInt(unsure.size());
    unsure.subList(0, cut).forEach(change -> change.applyTo(durable));
    Change torn = unsure.get(cut);
    int sizeAfter = torn.sizeAfter(durable.size());
    if (torn.data != null && torn.data.length > 0) {
      int kept = random.nextInt(torn.data.length);
      durable.write(torn.position, torn.data, 0, kept);
      losses.writesTorn += kept > 0 ? 1 : 0;
    }
    losses.writesLost += unsure.size() - cut;
    growMaybe(sizeAfter, random);
  }

  /** Keeps any sectors of any changes, some of them only in part. */
  private void reorder(List<Change> unsure, RandomGenerator random, SimDiskLosses losses) {
    int nominalSize = durable.size();
    boolean gap = false;
    for (Change change : unsure) {
      nominalSize = change.sizeAfter(nominalSize);
      if (change.data == null) {
        boolean kept = random.nextBoolean();
        if (kept) {
          change.applyTo(durable);
        }
        gap |= !kept;
        continue;
      }
      boolean lost = false;
      boolean torn = false;
      boolean outOfOrder = false;
      for (int from = 0; from < change.data.length; ) {
        int position = change.position + from;
        int toSectorEnd = SimDisk.SECTOR_BYTES - position % SimDisk.SECTOR_BYTES;
        int length = Math.min(toSectorEnd, change.data.length - from);
        int kept = keptOf(length, random);
        durable.write(position, change.data, from, kept);
        outOfOrder |= gap && kept > 0;
        torn |= kept > 0 && kept < length;
        lost |= kept < length;
        gap |= kept < length;
        from += length;
      }
      losses.writesLost += lost ? 1 : 0;
      losses.writesTorn += torn ? 1 : 0;
      losses.writesReordered += outOfOrder ? 1 : 0;
    }
    growMaybe(nominalSize, random);
  }

  private static int keptOf(int length, RandomGenerator random) {
    return switch (random.nextInt(8)) {
      case 0, 1, 2 -> 0;
      case 3 -> random.nextInt(length);
      default -> length;
    };
  }

  /**
   * Possibly sets the new size although the data did not reach the disk. The missing bytes then
   * read as zeros.
   */
  private void growMaybe(int size, RandomGenerator random) {
    if (size > durable.size() && random.nextBoolean()) {
      durable.resize(size);
    }
  }
}
