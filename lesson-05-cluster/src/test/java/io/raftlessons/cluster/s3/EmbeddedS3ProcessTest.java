package io.raftlessons.cluster.s3;

import static io.raftlessons.snapshots.TestSnapshots.content;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.raftlessons.runtime.GarbageCollector;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.sync.RequestBody;

/**
 * Runs the S3 server in its own process, which is killed, or has little memory or disk space.
 *
 * <p>{@code -Ds3.large.mb=} sets the size of a large object in MiB.
 */
@Timeout(120)
@Tag("slow")
@Tag("cluster")
@Tag("release")
class EmbeddedS3ProcessTest {
  private static final long LARGE_BYTES = Long.getLong("s3.large.mb", 64) << 20;
  private static final AwsBasicCredentials USER =
      AwsBasicCredentials.create("somebody", "a-secret-of-somebody");
  private static final int OBJECT_BYTES = 200_000;

  @TempDir Path directory;

  /** Set by {@link #start}, which every test calls first. */
  @SuppressWarnings("NullAway.Init")
  private Process process;

  @SuppressWarnings("NullAway.Init")
  private S3ObjectStore objects;

  /** Starts the server. The arguments are a directory and a port. Ends when standard input ends. */
  public static void main(String[] arguments) throws IOException {
    Path directory = Path.of(arguments[0]);
    int port = Integer.parseInt(arguments[1]);
    try (EmbeddedS3 server =
        EmbeddedS3.start(directory, port, Optional.of(USER), List.of("bucket"))) {
      System.out.println(server.endpoint());
      assertThat(System.in.read()).isNegative();
    }
  }

  private void start(String limits, int port) throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    process =
        new ProcessBuilder(
                "sh",
                "-c",
                limits + " exec \"$0\" \"$@\"",
                java,
                "-Xms0",
                "-Xmx40m",
                "-XX:MaxDirectMemorySize=16m",
                GarbageCollector.option(),
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-cp",
                System.getProperty("java.class.path"),
                EmbeddedS3ProcessTest.class.getName(),
                directory.toString(),
                "" + port)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    BufferedReader out =
        new BufferedReader(
            new InputStreamReader(process.getInputStream(), StandardCharsets.US_ASCII));
    URI endpoint = URI.create(out.readLine());
    objects =
        new S3ObjectStore(
            new S3Config(
                endpoint, "us-east-1", "bucket", Optional.of(USER), true, Duration.ofSeconds(60)));
  }

  @AfterEach
  void end() throws InterruptedException {
    objects.close();
    process.destroyForcibly().waitFor();
  }

  private void put(int number) throws IOException {
    objects.putIfAbsent("some/key-" + number, RequestBody.fromBytes(content(OBJECT_BYTES, number)));
  }

  @Test
  void killedServerKeepsAcknowledgedObjectsAndNoIncompleteOnes() throws Exception {
    List<Integer> acknowledged = Collections.synchronizedList(new ArrayList<>());
    int port = 0;
    ExecutorService thread = Executors.newSingleThreadExecutor();
    try {
      for (int round = 1; round <= 2; round++) {
        start("", port);
        int first = 1000 * round;
        Future<?> writer =
            thread.submit(
                () -> {
                  for (int number = first; true; number++) {
                    put(number);
                    acknowledged.add(number);
                  }
                });
        int enough = acknowledged.size() + 5 + round;
        await().atMost(Duration.ofSeconds(60)).until(() -> acknowledged.size() >= enough);
        port = URI.create(objects.toString().replaceFirst(".* at ", "")).getPort();
        process.destroyForcibly().waitFor();
        assertThat(writer).failsWithin(Duration.ofSeconds(60));
        objects.close();
      }
    } finally {
      thread.shutdownNow();
    }
    start("", port);
    List<Integer> there = new ArrayList<>();
    for (String key : objects.list("")) {
      int number = Integer.parseInt(key.substring("some/key-".length()));
      assertThat(objects.get(key, OBJECT_BYTES).bytes()).isEqualTo(content(OBJECT_BYTES, number));
      there.add(number);
    }
    assertThat(there).containsAll(acknowledged);
    assertThat(there.size()).isLessThanOrEqualTo(acknowledged.size() + 2);
    assertThat(directory.resolve("arrivals/objects")).isEmptyDirectory();
  }

  @Test
  void objectLargerThanTheHeapIsStoredAndRead() throws IOException {
    start("", 0);
    objects.putIfAbsent(
        "large", RequestBody.fromContentProvider(Noise::new, LARGE_BYTES, "text/plain"));
    byte[] found = new byte[1 << 16];
    byte[] expected = new byte[1 << 16];
    long compared = 0;
    try (InputStream in = objects.read("large", 0);
        InputStream noise = new Noise()) {
      for (int count = in.readNBytes(found, 0, found.length);
          count > 0;
          count = in.readNBytes(found, 0, found.length)) {
        assertThat(noise.readNBytes(expected, 0, count)).isEqualTo(count);
        assertThat(found).isEqualTo(expected);
        compared += count;
      }
    }
    assertThat(compared).isEqualTo(LARGE_BYTES);
  }

  /** A stream of {@link #LARGE_BYTES} pseudorandom bytes, which are the same each time. */
  private static final class Noise extends InputStream {
    private final SplittableRandom random = new SplittableRandom(1);
    private final byte[] block = new byte[1 << 12];
    private long at;

    @Override
    public int read() {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int from, int length) {
      if (at == LARGE_BYTES) {
        return -1;
      }
      int inBlock = (int) (at % block.length);
      if (inBlock == 0) {
        random.nextBytes(block);
      }
      int count = Math.min(length, block.length - inBlock);
      System.arraycopy(block, inBlock, bytes, from, count);
      at += count;
      return count;
    }
  }

  /** Limits the size of files to 256 KiB. A full disk has the same effect. */
  @Test
  void objectThatDoesNotFitOnTheDiskLeavesNothingBehind() throws IOException {
    start("ulimit -f 512;", 0);
    put(1);
    assertThatExceptionOfType(ObjectStoreException.Unavailable.class)
        .isThrownBy(
            () ->
                objects.putIfAbsent(
                    "some/large", RequestBody.fromBytes(content(2 * OBJECT_BYTES, 1))));
    assertThat(directory.resolve("arrivals/objects")).isEmptyDirectory();
    put(2);
    assertThat(objects.list("")).containsExactly("some/key-1", "some/key-2");
  }
}
