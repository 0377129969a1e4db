package io.raftlessons.cluster.idempotency;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.idempotency.KeyTable.Key;
import io.raftlessons.runtime.Heap;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class KeyTableTest {
  private static final long DAY = 86_400_000;

  private static Key key(int number, Expiry expiry) {
    return new Key(KeyHash.of(number % 7 - 3, "key-" + number), expiry, number, -number);
  }

  private static KeyTable reread(KeyTable table) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    table.writeTo(new DataOutputStream(bytes));
    return KeyTable.read(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
  }

  @Test
  void tableAgreesWithAPlainMapUnderRandomChanges() throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    Map<KeyHash, Key> expected = new TreeMap<>();
    long retention = 5_000;
    long time = 0;
    KeyTable table = KeyTable.UNUSED.advance(time, retention);
    for (int step = 0; step < 20_000; step++) {
      Expiry own = Expiry.at(time + random.nextInt(1, 9_000));
      Key key = key(random.nextInt(3_000), random.nextBoolean() ? own : Expiry.since(time));
      assertThat(table.get(key.hash())).isEqualTo(expected.get(key.hash()));
      int choice = random.nextInt(1_000);
      if (choice < 850) {
        table = table.with(key);
        expected.put(key.hash(), key);
      } else if (choice < 950) {
        table = table.without(key.hash());
        expected.remove(key.hash());
      } else if (choice < 952) {
        KeyTable all = reread(table);
        table = KeyTable.join(List.of(all.of(0, 2), all.of(1, 2)));
      } else {
        long next = choice < 954 ? random.nextInt(1, 9_000) : retention;
        long shorter = Math.min(retention, next);
        long now = time + random.nextInt(100);
        expected.values().removeIf(old -> old.expiry().end(shorter) <= now);
        time = now;
        retention = next;
        table = table.advance(time, retention);
      }
    }
    assertThat(expected).hasSizeGreaterThan(200);
    for (Key key : expected.values()) {
      assertThat(table.find(key.hash().route(), key.first(), key.second())).isEqualTo(key);
    }
    assertThat(table.advance(time + 10_000, retention).size()).isZero();
  }

  @Test
  void shorterRetentionDeletesExistingKeysExceptThoseWithTheirOwn() {
    Key ofCluster = key(1, Expiry.since(0));
    Key own = key(2, Expiry.at(DAY));
    KeyTable table = KeyTable.UNUSED.advance(0, DAY).with(ofCluster).with(own).advance(9_000, DAY);
    assertThat(table.isOutdated(9_000, DAY)).isFalse();
    assertThat(table.isOutdated(9_000, 9_000)).isTrue();
    KeyTable shortened = table.advance(9_000, 9_000);
    assertThat(shortened.size()).isOne();
    assertThat(shortened.get(own.hash())).isEqualTo(own);
    assertThat(shortened.advance(9_000, DAY).get(ofCluster.hash())).isNull();
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void keyNeedsNoMoreHeapThanTheTableClaims() {
    int count = 200_000;
    KeyTable table = KeyTable.UNUSED.advance(0, DAY);
    for (int number = 0; number < count; number++) {
      table = table.with(key(number, Expiry.since(0)));
    }
    assertThat(Heap.bytesOf(table) / count).isLessThanOrEqualTo(KeyTable.KEY_BYTES);
    KeyTable filled = table;
    assertThat(IntStream.range(0, count).map(number -> number * 97).limit(count / 97))
        .allMatch(number -> filled.get(key(number, Expiry.NEVER).hash()) != null);
  }
}
