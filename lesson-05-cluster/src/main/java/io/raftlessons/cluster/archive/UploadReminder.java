package io.raftlessons.cluster.archive;

import io.raftlessons.runtime.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a follower ask the leader for an upload that is due and does not arrive. The leader may know
 * that the records which this follower has skipped are no writes. The archive's loop owns the
 * state.
 */
final class UploadReminder {
  private static final Logger log = LoggerFactory.getLogger(UploadReminder.class);

  /** Number of checks between two reads of a follower that expects an upload. */
  private static final int LOOKS_WHILE_DUE = 2;

  private final EventLoop loop;
  private final ArchiveView view;

  /** Since when this follower has expected an upload, by the loop's clock; null if it does not. */
  private @Nullable Long dueSince;

  /** The index of the newest archived snapshot at the time {@link #dueSince}. */
  private long dueAfterIndex;

  /** The last upload for which this follower has asked the leader. */
  private CompletableFuture<?> reminder = CompletableFuture.completedFuture(null);

  UploadReminder(EventLoop loop, ArchiveView view) {
    this.loop = loop;
    this.view = view;
  }

  /** Sends the request if the upload has been due for half of the time that it may take. */
  void remindIfLate(Supplier<CompletableFuture<?>> request) {
    if (!view.lacksWrites() || !view.hasIntervalPassed()) {
      dueSince = null;
      return;
    }
    view.readWithin(LOOKS_WHILE_DUE);
    if (dueSince == null || view.newest().getIndex() > dueAfterIndex) {
      dueSince = loop.now();
      dueAfterIndex = view.newest().getIndex();
    } else if (loop.now() - dueSince >= view.uploadTime().toNanos() / 2 && reminder.isDone()) {
      dueSince = loop.now() + view.interval().toNanos();
      reminder =
          request
              .get()
              .whenComplete(
                  (done, failure) -> log.debug("asked the leader for an upload", failure));
    }
  }
}
