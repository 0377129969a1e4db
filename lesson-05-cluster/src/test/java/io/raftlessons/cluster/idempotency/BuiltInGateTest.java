package io.raftlessons.cluster.idempotency;

import static io.raftlessons.replication.keyvalue.KeyValueCommands.add;
import static io.raftlessons.replication.keyvalue.KeyValueCommands.append;
import static io.raftlessons.replication.keyvalue.KeyValueCommands.compareAndSet;
import static io.raftlessons.replication.keyvalue.KeyValueCommands.delete;
import static io.raftlessons.replication.keyvalue.KeyValueCommands.get;
import static io.raftlessons.replication.keyvalue.KeyValueCommands.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftlessons.cluster.log.wire.Room;
import io.raftlessons.cluster.services.machine.ReferenceSuspensionRules;
import io.raftlessons.cluster.state.ClusterMachine;
import io.raftlessons.replication.StateMachine.Command;
import io.raftlessons.replication.keyvalue.KeyValueCommands;
import io.raftlessons.replication.keyvalue.KeyValueMachine;
import io.raftlessons.replication.keyvalue.KeyValuePartitions;
import io.raftlessons.replication.keyvalue.KeyValuePartitions.Division;
import io.raftlessons.replication.keyvalue.wire.Reply;
import io.raftlessons.replication.keyvalue.wire.Reply.Refusal;
import io.raftlessons.replication.keyvalue.wire.Reply.Status;
import io.raftlessons.replication.keyvalue.wire.Request;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the built-in services of a node's state machine when its tables are full. */
class BuiltInGateTest {
  private static final long DAY = Duration.ofDays(1).toMillis();

  /** The limits of version 0.4, with fewer keys. */
  private static final KeyValueMachine.Limits TEN_KEYS =
      new KeyValueMachine.Limits(3_600_000, 1_000, 1_024, DAY, 10, 1_024, 1 << 20, 1 << 20);

  private Room.Builder room = Room.newBuilder().setRetention(DAY).setReplyBytes(2_000);
  private long time = 1_000;
  private Division division = new Division(2, 1);
  private ClusterMachine machine = begun(created());

  private ClusterMachine created() {
    return new ClusterMachine(division, TEN_KEYS, ReferenceSuspensionRules::new);
  }

  private ClusterMachine begun(ClusterMachine fresh) {
    fresh.apply(List.of(new Command(1, time, KeyValueCommands.openSession())));
    for (int number = 0; number < division.count(); number++) {
      Request chain = put(KeyValuePartitions.chainKey(division.cluster(), number), "{}");
      byte[] command = KeyValueCommands.inSession(chain, 1, number + 1, 1);
      fresh.apply(List.of(new Command(2 + number, time, command)));
    }
    return fresh;
  }

  private Reply apply(int partition, byte[] command) {
    Command record = new Command(machine.keys().next(partition), time, command);
    return KeyValueCommands.reply(machine.apply(partition, record, room.build()).orElseThrow());
  }

  /** Carries out a request in a new session, as after a retry through another node. */
  private Reply call(Request request) {
    int partition = division.of(request);
    long session = apply(partition, KeyValueCommands.openSession()).getNumber();
    return apply(partition, KeyValueCommands.inSession(request, session, 1, 1));
  }

  private Reply call(Request request, String key) {
    String name = Division.keyOf(request).substring("S/".length());
    return call(KeyValueCommands.withIdempotencyKey(request, "S/handler/" + key + " " + name));
  }

  private long pay(String account, String key) {
    Reply reply = call(add("S/" + account, 1), key);
    assertThat(reply.getStatus()).as(reply.getText()).isEqualTo(Status.OK);
    return reply.getNumber();
  }

  private byte[] snapshot() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    machine.snapshot().writeTo(out);
    return out.toByteArray();
  }

  @Test
  void keyStaysForItsRetentionHoweverManyFollow() {
    for (int number = 1; number <= 100; number++) {
      assertThat(pay("a", "k" + number)).isEqualTo(number);
    }
    time += DAY - 1;
    assertThat(pay("a", "k1")).isOne();
    assertThat(call(add("S/a", 2), "k1").getStatus()).isEqualTo(Status.KEY_REUSED);
    time++;
    assertThat(pay("a", "k1")).isEqualTo(101);
    assertThat(machine.idempotencyKeys()).isOne();
  }

  @Test
  void underTheRulesOfVersion05ARequestCanShortenItsRetentionButNotLengthenIt() {
    Request shorter = add("S/a", 1).toBuilder().setRetention(5_000).build();
    Request longer = add("S/b", 1).toBuilder().setRetention(2 * DAY).build();
    call(shorter, "k");
    call(longer, "k");
    time += 5_000;
    assertThat(call(shorter, "k").getNumber()).isEqualTo(2);
    assertThat(call(longer, "k").getNumber()).isOne();
    time += DAY;
    assertThat(call(longer, "k").getNumber()).isEqualTo(2);
  }

  @Test
  void wantedRetentionOutlastsAShorterSettingAndARepeatedRequestLearnsItsEnd() {
    Request payment = add("S/a", 1).toBuilder().setRetention(DAY).build();
    call(add("S/b", 1), "old");
    assertThat(call(add("S/b", 1), "old").getKeyExpires()).as("with version 0.5").isZero();
    room.setVersion06(true);
    long expiry = time + DAY;
    assertThat(call(payment, "k").getKeyExpires()).isZero();
    room.setRetention(1_000);
    time = expiry - 1;
    assertThat(call(payment, "k").getKeyExpires()).isEqualTo(expiry);
    time = expiry;
    assertThat(call(payment, "k").getNumber()).isEqualTo(2);
  }

  private static Request payment(long retention) {
    return add("S/a", 1).toBuilder().setRetention(retention).build();
  }

  @Test
  void repeatedRequestMayHaveAnyRetentionAndTheFirstOneCounts() {
    room.setVersion06(true).setVersion07(true);
    long expiry = time + 7 * DAY + 1;
    call(payment(7 * DAY + 1), "k");
    time = expiry - 1;
    for (long retention : List.of(0L, 1_234L, 30 * DAY, Expiry.KNOWN_KEY_ONLY)) {
      Reply reply = call(payment(retention), "k");
      assertThat(reply.getNumber()).as(reply.getText()).isOne();
      assertThat(reply.getKeyExpires()).isEqualTo(expiry);
    }
    assertThat(call(add("S/a", 2), "k").getStatus()).isEqualTo(Status.KEY_REUSED);
  }

  @Test
  void keysOfVersions05And06AreAnsweredWithAnotherRetentionOnceAllMembersRunVersion07() {
    call(payment(7 * DAY), "of05");
    room.setVersion06(true);
    call(payment(300_000), "of06");
    call(payment(12_345), "odd");
    call(payment(0), "plain");
    assertThat(call(payment(0), "of05").getStatus())
        .as("the reply that a replica of version 0.6 stores")
        .isEqualTo(Status.KEY_REUSED);

    room.setVersion07(true);
    assertThat(call(payment(7 * DAY), "of05").getNumber()).isOne();
    assertThat(call(payment(0), "of05").getNumber()).isOne();
    assertThat(call(payment(Expiry.KNOWN_KEY_ONLY), "of06").getNumber()).isEqualTo(2);
    assertThat(call(payment(12_345), "odd").getNumber()).isEqualTo(3);
    assertThat(call(payment(DAY), "plain").getNumber()).isEqualTo(4);
    assertThat(call(add("S/a", 2), "of05").getStatus()).isEqualTo(Status.KEY_REUSED);
  }

  @Test
  void requestForAKnownKeyOnlyLeavesANewKeyUnused() {
    room.setVersion06(true).setVersion07(true);
    assertThat(call(payment(Expiry.KNOWN_KEY_ONLY), "k").getText()).isEqualTo(Refusals.KEY_UNKNOWN);
    assertThat(machine.idempotencyKeys()).isZero();
    assertThat(pay("a", "k")).isOne();
  }

  @Test
  void repeatedReadWhoseReplyWasDeletedIsRefusedAndNotCarriedOutAgain() {
    call(put("S/a", "1".repeat(900)));
    assertThat(call(get("S/a"), "first").getText()).hasSize(900);
    time++;
    assertThat(call(get("S/a"), "second").getText()).hasSize(900);
    assertThat(call(get("S/a"), "first").getRefusal()).isEqualTo(Refusal.REPLY_DELETED);
    assertThat(call(get("S/a"), "second").getText()).hasSize(900);
  }

  @Test
  void fullRoomForKeysRefusesOnlyNewKeys() {
    pay("a", "old");
    room.setRefuseKeys(true);
    assertThat(call(add("S/a", 1), "new").getRefusal()).isEqualTo(Refusal.NO_ROOM_FOR_KEYS);
    assertThat(pay("a", "old")).isOne();
    assertThat(call(add("S/a", 1)).getNumber()).isEqualTo(2);
    room.setRefuseKeys(false);
    assertThat(pay("a", "new")).as("the refusal is not the answer of the key").isEqualTo(3);
  }

  @Test
  void fullClusterRefusesOnlyRequestsThatAddData() {
    call(append("S/a", "123"), "done");
    pay("n", "paid");
    room.setRefuseData(true);
    assertThat(
            List.of(
                call(append("S/a", "123"), "done"),
                call(get("S/a"), "read"),
                call(put("S/a", "[1]")),
                call(compareAndSet("S/a", "[1]", "[2]")),
                call(compareAndSet("S/a", "[7]", "[1234567]")),
                call(add("S/n", 1))))
        .allMatch(reply -> reply.getStatus() == Status.OK);
    assertThat(
            List.of(
                call(put("S/a", "[12]")),
                call(put("S/a", "\"é\"")),
                call(put("S/b", "1"), "new"),
                call(compareAndSet("S/a", "[2]", "[22]")),
                call(append("S/a", "1")),
                call(add("S/m", 1))))
        .allMatch(reply -> reply.getRefusal() == Refusal.NO_ROOM_FOR_DATA);
    assertThat(call(delete("S/a"), "deletion").getStatus()).isEqualTo(Status.OK);
  }

  @Test
  void keysAndSessionsThatAWrongClockHasStampedSurviveTheUpgradeAndExpireAgain() throws Exception {
    Room.Builder upgraded = room;
    room = Room.newBuilder();
    time += 400 * DAY;
    pay("a", "k");
    time -= 400 * DAY;
    assertThat(machine.isOutdated(division.of(get("S/a")), time, upgraded.build())).isTrue();
    room = upgraded;
    assertThat(pay("a", "k")).isOne();
    created().restore(new ByteArrayInputStream(snapshot()));
    time += DAY;
    assertThat(pay("a", "k")).isEqualTo(2);
    KeyValueMachine partition = machine.keys().machine(division.of(get("S/a")));
    assertThat(partition.heapBytes()).as("one value and one session").isLessThan(300);
  }

  @Test
  void recordWithoutARoomDoesNotReturnToTheRulesOfVersion04() {
    pay("a", "k");
    room = Room.newBuilder();
    assertThat(pay("a", "k")).isOne();
  }

  @Test
  void backupHasAllKeysAlsoInAClusterWithOtherPartitions() throws IOException {
    for (int account = 0; account < 30; account++) {
      pay("a" + account, "k");
    }
    call(get("S/a1"), "read");
    pay("a1", "later");
    byte[] backup = snapshot();
    machine = created();
    machine.restore(new ByteArrayInputStream(backup));
    assertThat(snapshot()).isEqualTo(backup);

    division = new Division(5, 2);
    machine = created();
    machine.restore(new ByteArrayInputStream(backup));
    byte[] beforeThePartitionsBegin = snapshot();
    machine = created();
    machine.restore(new ByteArrayInputStream(beforeThePartitionsBegin));
    begun(machine);
    for (int account = 0; account < 30; account++) {
      assertThat(pay("a" + account, "k")).isOne();
    }
    assertThat(call(get("S/a1"), "read").getText()).isEqualTo("1");
  }

  @Test
  void snapshotWithAChangedKeyIsRefused() throws IOException {
    pay("a", "k");
    byte[] damaged = snapshot();
    damaged[20] ^= 1;
    assertThatIOException()
        .isThrownBy(() -> created().restore(new ByteArrayInputStream(damaged)))
        .withMessageContaining("damaged");
  }
}
