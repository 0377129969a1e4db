package io.raftlessons.emptypage.run.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlessons.course.UsageException;
import io.raftlessons.emptypage.archive.Archive;
import io.raftlessons.emptypage.archive.Bucket;
import io.raftlessons.emptypage.bucket.S3Bucket;
import io.raftlessons.emptypage.lesson5.PlainArchive;
import io.raftlessons.emptypage.run.ClusterData;
import io.raftlessons.emptypage.run.LocalCluster;
import io.raftlessons.emptypage.run.Program;
import io.raftlessons.emptypage.run.SnapshotBucket;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Publishes and restores snapshots in a real S3 server, without Raft servers. */
@Tag("slow")
@Tag("cluster")
class BackupTest {
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  private final Program program = new Program(5, true);
  private final ClusterData data;
  private final SnapshotBucket bucket;

  BackupTest(@TempDir Path root) throws IOException {
    data = new ClusterData(program, root.resolve("servers"));
    Path relative = Path.of("").toAbsolutePath().relativize(root); // as in ./lab run
    bucket = new S3Bucket.Starter().start(relative.resolve("bucket"));
  }

  @AfterEach
  void close() throws IOException {
    bucket.close();
  }

  /**
   * An archive with another layout than ours. It fails if it sees an object that is not its own.
   */
  private record OneObject(Bucket bucket) implements Archive {
    @Override
    public void publish(Archive.Snapshot snapshot) throws IOException {
      assertThat(bucket.list("", "")).isSubsetOf("only");
      bucket.putIfAbsent("only", snapshot.state()); // a mistake: the oldest snapshot stays
    }

    @Override
    public Optional<Archive.Snapshot> restore() throws IOException {
      return bucket.get("only").map(state -> new Archive.Snapshot(1, state));
    }
  }

  @Test
  void ourArchiveDetectsDamageThatKeepsTheHashCode() throws IOException {
    Archive archive = new PlainArchive(bucket);
    archive.publish(new Archive.Snapshot(1, "Aa"));
    bucket.put("0000000001/0", "BB");
    assertThat(archive.restore()).isEmpty();
  }

  private ArchiveFolders mine() throws IOException {
    return new ArchiveFolders(bucket, "MyArchive", OneObject::new, PlainArchive::new);
  }

  private ArchiveFolders ours() throws IOException {
    return new ArchiveFolders(bucket, "PlainArchive", PlainArchive::new, PlainArchive::new);
  }

  private static Snapshot snapshot(int index, String state) {
    return new Snapshot(index, 1, Set.of(0, 1, 2), state);
  }

  private void restore(ArchiveFolders archive) throws Exception {
    PrintStream out = new PrintStream(printed, true, UTF_8);
    try (LocalCluster cluster = new LocalCluster(program, "", data, 0, out);
        Backup backup = new Backup(archive, data, cluster, out)) {
      backup.restore();
    }
  }

  @Test
  void eachSnapshotIsReadByTheArchiveThatHasWrittenIt() throws Exception {
    Path old = Path.of("src/test/resources/emptypage/run-0.8/snapshot-0000000004");
    bucket.put(String.valueOf(old.getFileName()), Files.readString(old));
    assertThat(mine().restore().state()).contains("color blueish;");

    Snapshot large = snapshot(20, "é".repeat(ArchiveDriver.MAX_LENGTH / 2));
    ours().publish(large);
    assertThat(bucket.list("archive-", "")).hasSizeGreaterThan(3);
    assertThat(mine().restore()).isEqualTo(large);

    mine().publish(snapshot(30, "new"));
    assertThat(mine().restore()).isEqualTo(snapshot(30, "new"));
    assertThatThrownBy(() -> restore(ours())).hasMessageContaining("only MyArchive can read");
    assertThat(data.isEmpty()).isTrue();
  }

  @Test
  void lostSnapshotIsReportedAndItsIndexesCanBeUsedAgain() throws Exception {
    mine().publish(snapshot(3, "old"));
    mine().publish(snapshot(9, "new"));
    restore(mine());
    assertThat(printed.toString(UTF_8))
        .containsSubsequence("FAILED: MyArchive", "index 9", "index 3", "./lab raft 8");
    assertThat(mine().publishedIndex()).isEqualTo(3);
  }

  @Test
  void historyAfterARestoreDoesNotShareAFolderWithACutUpload() throws Exception {
    ours().publish(snapshot(100, "confirmed"));
    bucket.put("archive-1-0000000200/0", "of a cut upload");
    restore(ours());
    ours().publish(snapshot(200, "another state"));
    assertThat(bucket.get("archive-1-0000000200/0")).contains("of a cut upload");
    assertThat(ours().restore()).isEqualTo(snapshot(200, "another state"));
  }

  @Test
  void oldestSnapshotIsTheHarmOfASecondWipe() throws Exception {
    mine().publish(snapshot(3, "blue"));
    restore(mine());
    assertThat(printed.toString(UTF_8)).doesNotContain("FAILED");
    data.delete();
    mine().publish(snapshot(30, "filled"));
    restore(mine());
    assertThat(printed.toString(UTF_8)).containsSubsequence("FAILED", "index 30", "index 3.");
  }

  @Test
  void archiveThatHasStalledIsCalledAgainOnceItsThreadHasEnded() {
    Semaphore stall = new Semaphore(0);
    Function<Bucket, Archive> slow =
        folder -> {
          stall.acquireUninterruptibly();
          return new OneObject(folder);
        };
    Archive driver = new ArchiveDriver("MyArchive", slow, bucket, "", Duration.ofMillis(200));
    Archive.Snapshot snapshot = new Archive.Snapshot(1, "x");
    assertThatThrownBy(() -> driver.publish(snapshot)).hasMessageContaining("does not return");
    assertThatThrownBy(driver::restore).hasMessageContaining("publish does not return");
    stall.release(1_000);
    await().ignoreExceptions().untilAsserted(() -> driver.publish(snapshot));
  }

  @Test
  void uncheckedExceptionInAnUploadIsReported() throws Exception {
    LocalCluster missing = null; // makes each upload throw a NullPointerException
    try (Backup backup = new Backup(ours(), data, missing, new PrintStream(printed, true, UTF_8))) {
      backup.start();
      await().until(() -> printed.toString(UTF_8).contains("NullPointerException"));
    }
  }

  @Test
  void snapshotThatIsPublishedAgainReplacesARottenCopy() throws Exception {
    ArchiveFolders archive = mine();
    archive.publish(snapshot(3, "same"));
    bucket.put("archive-1-only", "rotten");
    archive.publish(snapshot(3, "same"));
    assertThat(mine().restore()).isEqualTo(snapshot(3, "same"));
  }

  @Test
  void bucketWithoutAUsableSnapshotIsNotTakenForAnEmptyOne() throws Exception {
    bucket.put("archive-1-part", "of a cut upload");
    assertRefused("no confirmed snapshot");
    bucket.put("snapshot-0000000200", "snapshot=200 term");
    assertRefused("is damaged");
    mine().publish(snapshot(300, "new"));
    bucket.put("archive-1-only", "rotten");
    assertRefused("restores one that is damaged");
    bucket.delete("archive-1-only");
    assertRefused("restores none");
  }

  private void assertRefused(String reason) {
    assertThatThrownBy(() -> restore(mine()))
        .isInstanceOf(UsageException.class)
        .hasMessageContainingAll(reason, "--fresh");
    assertThat(data.isEmpty()).isTrue();
  }

  @Test
  void bucketKeepsAnyNameAndAnyText() throws Exception {
    String cut = "\\00e9 $1 é\n" + "😀".charAt(0);
    for (String name : List.of("a", "a/", "a/..", "a/b", "a0")) {
      assertThat(bucket.putIfAbsent(name, cut)).isTrue();
    }
    assertThat(bucket.putIfAbsent("a", "other")).isFalse();
    assertThat(bucket.replace("a", "other", "")).isFalse();
    assertThat(bucket.get("a")).contains(cut);
    assertThat(bucket.replace("a", cut, "")).isTrue();
    assertThat(bucket.get("a")).contains("");
    assertThat(bucket.list("a", "a/")).containsExactly("a/..", "a/b", "a0");
  }

  @Test
  void exceptionOrEndlessWaitNamesTheArchiveAndItsStage() {
    Function<Bucket, Archive> broken =
        folder ->
            new Archive() {
              @Override
              public void publish(Archive.Snapshot snapshot) throws IOException {
                folder.put("two words", snapshot.state());
              }

              @Override
              public Optional<Archive.Snapshot> restore() throws IOException {
                try {
                  new CountDownLatch(1).await();
                  return Optional.empty();
                } catch (InterruptedException e) {
                  throw new InterruptedIOException();
                }
              }
            };
    Archive driver = new ArchiveDriver("MyArchive", broken, bucket, "", Duration.ofSeconds(1));
    assertThatThrownBy(() -> driver.publish(new Archive.Snapshot(1, "x")))
        .hasMessageContainingAll("MyArchive.publish throws", "'two words'", "./lab raft 8");
    assertThatThrownBy(driver::restore)
        .hasMessageContainingAll("MyArchive.restore does not return", "./lab raft 8");
  }
}
