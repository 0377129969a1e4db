package io.raftlessons.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlessons.replication.StateMachine;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Counts how often each key was added, in the way that its {@link Design} says. */
final class Tally implements StateMachine {
  private static long sharedCounter;

  private final Design design;
  private final Random seeded = new Random(1);
  private final byte[] buffer = new byte[64];
  private final Map<String, long[]> counts;
  private Map<String, long[]> lastView = new HashMap<>();
  private long total;
  private long lastTime;

  /** State that no result shows. */
  private long hidden;

  Tally(Design design) {
    this.design = design;
    counts = design == Design.HASH_TABLE_ORDER ? new HashMap<>(1) : new TreeMap<>();
    if (design == Design.STATIC_COUNTER_RESET_BY_CONSTRUCTOR) {
      resetSharedCounter();
    }
  }

  private static void resetSharedCounter() {
    sharedCounter = 0;
  }

  static byte[] command(Random random) {
    String verb = List.of("add", "add", "get", "remove").get(random.nextInt(4));
    return (verb + " item" + random.nextInt(random.nextBoolean() ? 4 : 5_000)).getBytes(UTF_8);
  }

  Object state() {
    return List.of(counts, total, lastTime, hidden);
  }

  @Override
  public List<byte[]> apply(List<Command> batch) {
    List<byte[]> results = new ArrayList<>();
    for (Command command : batch) {
      byte[] result = execute(new String(command.data(), UTF_8).split(" ", 2)).getBytes(UTF_8);
      lastTime = (design == Design.TIME_OF_BATCH ? batch.get(0) : command).timeMillis();
      hidden += design == Design.RANDOM_HIDDEN_STATE ? new Random().nextLong() : 1;
      if (design == Design.CHANGED_COMMAND) {
        command.data()[0] = 0;
      }
      results.add(
          switch (design) {
            case REUSED_RESULT -> ByteBuffer.wrap(buffer).put(result).array();
            case NULL_RESULT -> null;
            default -> result;
          });
    }
    return design == Design.ONE_RESULT_PER_BATCH ? results.subList(0, 1) : results;
  }

  private String execute(String[] words) {
    String key = words[1];
    if (words[0].equals("add")) {
      counts.computeIfAbsent(key, absent -> new long[1])[0]++;
      total++;
      return "ok";
    }
    if (words[0].equals("remove")) {
      counts.remove(key);
      return "ok";
    }
    return counts.getOrDefault(key, new long[1])[0]
        + " of "
        + total
        + " at "
        + lastTime
        + " "
        + remark(key);
  }

  private Object remark(String key) {
    return switch (design) {
      case CLOCK_IN_SECONDS -> Instant.now().getEpochSecond();
      case CLOCK_IN_NANOS -> System.nanoTime();
      case EXPIRY_BY_CLOCK -> System.currentTimeMillis() > lastTime + 60_000;
      case RANDOM_RESULT -> UUID.randomUUID();
      case RARE_RANDOM_RESULT -> new Random().nextInt(100) == 0;
      case SEEDED_RANDOM_NOT_IN_SNAPSHOT -> seeded.nextInt();
      case IDENTITY_HASH -> System.identityHashCode(this);
      case STATIC_COUNTER, STATIC_COUNTER_RESET_BY_CONSTRUCTOR -> ++sharedCounter;
      case HASH_TABLE_ORDER -> counts.keySet();
      case THROWS_ON_UNKNOWN_KEY -> Objects.requireNonNull(counts.get(key)).length;
      case UPPER_CASE -> key.toUpperCase(Locale.getDefault());
      case DECIMAL_FORMAT -> String.format("%.1f", total / 2.0);
      case LOCAL_DATE ->
          Instant.ofEpochMilli(lastTime).atZone(ZoneId.systemDefault()).toLocalDate();
      default -> "";
    };
  }

  @Override
  public Snapshot snapshot() {
    Map<String, long[]> copy = new TreeMap<>();
    counts.forEach(
        (key, count) -> copy.put(key, design == Design.SHALLOW_VIEW ? count : count.clone()));
    if (design != Design.SNAPSHOT_IS_CACHED || lastView.isEmpty()) {
      lastView = copy;
    }
    Map<String, long[]> view =
        design == Design.LIVE_VIEW || design == Design.LIVE_VIEW_NOT_FROZEN ? counts : lastView;
    long totalThen = design == Design.FIELD_NOT_IN_SNAPSHOT ? 0 : total;
    long timeThen = design == Design.LONG_AS_INT ? (int) lastTime : lastTime;
    long hiddenThen = hidden;
    if (design == Design.SNAPSHOT_RESETS_FIELD) {
      total = 0;
    }
    Snapshot written =
        stream -> {
          var out =
              new DataOutputStream(
                  new BufferedOutputStream(
                      design == Design.COMPRESSED_AND_CLOSED
                          ? new GZIPOutputStream(stream)
                          : stream));
          out.writeLong(design == Design.DATE_IN_SNAPSHOT ? System.currentTimeMillis() : 0);
          out.writeLong(design == Design.LIVE_FIELD ? total : totalThen);
          out.writeLong(timeThen);
          out.writeLong(design == Design.LIVE_HIDDEN_FIELD ? hidden : hiddenThen);
          writeCounts(view, out);
          if (design != Design.MISSING_CLOSE) {
            out.close();
          }
        };
    return design == Design.LIVE_VIEW_NOT_FROZEN ? written : Snapshot.frozen(written);
  }

  private void writeCounts(Map<String, long[]> view, DataOutputStream out) throws IOException {
    var entries = new ArrayList<>(view.entrySet());
    if (design == Design.SHUFFLED_SNAPSHOT) {
      Collections.shuffle(entries);
    }
    out.writeInt(design == Design.COUNT_IN_A_BYTE ? entries.size() & 0xff : entries.size());
    for (var entry : entries) {
      out.writeUTF(entry.getKey());
      out.writeLong(entry.getValue()[0]);
    }
  }

  @Override
  public void restore(InputStream stream) throws IOException {
    var in =
        new DataInputStream(
            design == Design.COMPRESSED_AND_CLOSED ? new GZIPInputStream(stream) : stream);
    if (design != Design.SHORT_READ) {
      in.readLong();
    } else if (in.read(new byte[Long.BYTES]) < 0) {
      throw new IOException("the snapshot is empty");
    }
    total = in.readLong() + (design == Design.RESTORE_ADDS ? total : 0);
    lastTime = in.readLong();
    hidden = in.readLong();
    if (design != Design.RESTORE_MERGES) {
      counts.clear();
    }
    if (design == Design.RESTORE_CLEARS_VIEW) {
      lastView.clear();
    }
    for (int left = in.readInt();
        design == Design.AVAILABLE ? in.available() > 0 : left > 0;
        left--) {
      counts.put(in.readUTF(), new long[] {in.readLong()});
    }
  }
}
