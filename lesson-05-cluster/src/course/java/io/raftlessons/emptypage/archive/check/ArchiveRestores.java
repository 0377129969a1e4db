package io.raftlessons.emptypage.archive.check;

import io.raftlessons.emptypage.archive.Archive.Snapshot;
import io.raftlessons.emptypage.archive.check.ArchiveServer.Outcome;
import io.raftlessons.emptypage.check.BrokenRule;
import io.raftlessons.emptypage.check.Implementation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers what a new server would restore from a bucket. Most runs of a script share most contents
 * of the bucket, so each content is restored only once.
 */
final class ArchiveRestores {
  /** The name of the server that starts after all disks are lost. */
  static final String SERVER = "a new server";

  /**
   * The result of a restore without faults.
   *
   * @param broken the rule that the restore has broken before its end; null if it has ended
   * @param read the names whose content the restore has seen. No other content affects the result
   */
  record Result(Outcome outcome, @Nullable BrokenRule broken, Set<String> read) {}

  final ArchiveScript script;
  private final Implementation implementation;
  private final Map<List<String>, Result> results = new HashMap<>();
  private final Map<Integer, Snapshot> snapshots = new HashMap<>();

  ArchiveRestores(Implementation implementation, ArchiveScript script) {
    this.implementation = implementation;
    this.script = script;
  }

  /** Returns the script's snapshot with an index. */
  Snapshot snapshot(int index) {
    return snapshots.computeIfAbsent(index, script::snapshot);
  }

  Result from(SortedMap<String, String> objects) {
    List<String> key = new ArrayList<>(objects.keySet());
    key.addAll(objects.values());
    return results.computeIfAbsent(key, unused -> restore(objects, (request, reply) -> {}));
  }

  /** Restores from a copy of the objects, and shows each request and its reply to a listener. */
  Result restore(SortedMap<String, String> objects, BiConsumer<BucketRequest, Object> listener) {
    SortedMap<String, String> copy = new TreeMap<>(objects);
    Set<String> read = new TreeSet<>();
    ArchiveServer server =
        new ArchiveServer(
            implementation,
            SERVER,
            script.maxLength(),
            request -> {
              if (objects.containsKey(request.name())) {
                read.add(request.name());
              }
              Object reply = request.apply(copy, script.pageSize());
              listener.accept(request, reply);
              return reply;
            });
    try {
      return new Result(server.restore(), null, read);
    } catch (BrokenRule broken) {
      return new Result(Outcome.CRASHED, broken, read);
    }
  }
}
