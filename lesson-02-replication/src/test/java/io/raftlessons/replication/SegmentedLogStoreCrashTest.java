package io.raftlessons.replication;

import static io.raftlessons.replication.TestEntries.all;
import static io.raftlessons.replication.TestEntries.random;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.sim.SimDisk;
import io.raftlessons.sim.SimDisk.CrashMode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs random operations on one store through many restarts, with crashes at random disk
 * operations, also during recovery. After each crash the store must have all synced entries and be
 * usable. The store may also have the first of the entries that were not synced. {@link
 * SegmentedLogStoreFaultsTest} crashes at every single operation.
 */
class SegmentedLogStoreCrashTest {
  @Test
  @Tag("slow")
  void syncedEntriesSurviveManyCrashes() throws IOException {
    long torn = 0;
    long advanced = 0;
    long cutsOverSegments = 0;
    long crashesInOpen = 0;
    long prefixesDropped = 0;
    long clean = 0;
    for (long seed = 0; seed < 100; seed++) {
      Random random = new Random(seed);
      LogStoreWorkload subject = new LogStoreWorkload(new SimStorage(seed)).start();
      long term = 1;
      for (int generation = 0; generation < 40; generation++) {
        term++;
        if (random.nextInt(8) > 0) {
          subject.storage.disk.crashAt(subject.storage.disk.operations() + 1 + random.nextInt(60));
        }
        try {
          for (int step = 0; step < 25; step++) {
            if (random.nextInt(6) == 0) {
              prefixesDropped += dropSome(subject, random);
            } else if (random.nextInt(25) == 0) {
              subject.reopen();
              clean++;
            } else {
              cutsOverSegments += writeSome(subject, term, random);
            }
            if (random.nextInt(3) > 0) {
              subject.sync();
            }
          }
        } catch (SimDisk.Crash expected) {
          assertThat(expected).hasMessageContaining("crash");
        }
        subject.storage.crash(CrashMode.RANDOM);
        crashesInOpen += openThroughCrashes(subject, random);
        subject.storage.assertTidy();
        torn += subject.store.recoveredTornBytes() > 0 ? 1 : 0;
        advanced += subject.model.recovered(all(subject.store), true) ? 1 : 0;
      }
    }
    assertThat(torn).as("recoveries that cut off a torn write").isGreaterThan(100);
    assertThat(advanced).as("unfinished syncs whose entries survived").isGreaterThan(100);
    assertThat(cutsOverSegments).as("truncations across segments").isGreaterThan(100);
    assertThat(crashesInOpen).as("crashes during recovery").isGreaterThan(100);
    assertThat(prefixesDropped).as("deleted prefixes").isGreaterThan(100);
    assertThat(clean).as("clean stops").isGreaterThan(100);
  }

  @Test
  @Tag("slow")
  void syncedEntriesSurviveCrashesWhileTheSizeOfBatchesChanges() throws IOException {
    Map<String, Integer> reached = new TreeMap<>();
    for (long seed = 0; seed < 2_000; seed++) {
      Random random = new Random(seed);
      SimStorage storage = new SimStorage(seed);
      storage.largeBatchBytes = 400;
      LogStoreWorkload subject = new LogStoreWorkload(storage).start();
      for (int generation = 0; generation < 2; generation++) {
        storage.disk.crashAt(storage.disk.operations() + 1 + random.nextInt(120));
        assertThatThrownBy(
                () -> {
                  while (true) {
                    subject.appendBatches(random.nextInt(8), 600);
                    subject.appendBatches(random.nextInt(8), 8);
                  }
                })
            .isInstanceOf(SimDisk.Crash.class);
        storage.crash(CrashMode.RANDOM);
        situations(storage).forEach(situation -> reached.merge(situation, 1, Integer::sum));
        openThroughCrashes(subject, random);
        storage.assertTidy();
        subject.model.recovered(all(subject.store), true);
      }
    }
    assertThat(reached)
        .containsOnlyKeys("zeros end", "zeros resume", "early roll", "short file", "holes")
        .allSatisfy((situation, count) -> assertThat(count).as(situation).isGreaterThan(20));
  }

  /** Names what a crash has left in the two newest segments. */
  private static List<String> situations(SimStorage storage) throws IOException {
    List<String> found = new ArrayList<>();
    String kinds = storage.segmentKinds();
    List<String> segments = storage.segments();
    if (kinds.endsWith("FG")) {
      found.add("zeros end");
    }
    if (kinds.endsWith("GF")) {
      boolean hadRoom = storage.content(segments.get(segments.size() - 2)).length < 850;
      found.add(hadRoom ? "early roll" : "zeros resume");
    }
    if (kinds.endsWith("G")) {
      byte[] file = storage.content(segments.get(segments.size() - 1));
      List<Integer> places = SimStorage.batches(file);
      int end = places.get(places.size() - 1);
      if (end > file.length) {
        found.add("short file");
      } else if (end == file.length && places.size() > 1) {
        int at = places.get(places.size() - 2);
        if (!BatchCodec.intact(Objects.requireNonNull(BatchCodec.header(file, at)), file, at)) {
          found.add("holes");
        }
      }
    }
    return found;
  }

  private static int writeSome(LogStoreWorkload subject, long term, Random random)
      throws IOException {
    LogModel model = subject.model;
    boolean cut = model.size() > 0 && random.nextInt(5) == 0;
    long from = model.size() == 0 ? 1 + random.nextInt(50) : model.last() + 1;
    if (cut) {
      from = model.last() - random.nextInt(Math.min(model.size(), 30));
    }
    int count = cut ? random.nextInt(4) : 1 + random.nextInt(8);
    boolean over = cut && from < subject.storage.newestSegmentBegan();
    subject.write(from, random(from, count, term, random.nextInt(5) == 0 ? 900 : 80, random));
    return over ? 1 : 0;
  }

  private static int dropSome(LogStoreWorkload subject, Random random) throws IOException {
    if (subject.model.size() == 0) {
      return 0;
    }
    long first = subject.store.firstIndex();
    int size = (int) (subject.store.lastIndex() - first + 1);
    subject.deletePrefix(
        first + random.nextInt(Math.max(1, size - (random.nextInt(9) > 0 ? 1 : 0))));
    return subject.store.firstIndex() != first ? 1 : 0;
  }

  /** Opens the store. Crashes interrupt some of the attempts. */
  private static int openThroughCrashes(LogStoreWorkload subject, Random random)
      throws IOException {
    int crashes = 0;
    while (true) {
      if (random.nextInt(3) == 0) {
        subject.storage.disk.crashAt(subject.storage.disk.operations() + 1 + random.nextInt(4));
      }
      try {
        subject.store = subject.storage.open();
        return crashes;
      } catch (SimDisk.Crash expected) {
        crashes++;
        subject.storage.crash(CrashMode.RANDOM);
      }
    }
  }
}
