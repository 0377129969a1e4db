package io.raftlessons.replication.keyvalue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.replication.StateMachine;
import io.raftlessons.replication.StateMachine.Command;
import io.raftlessons.replication.keyvalue.KeyValuePartitions.Division;
import io.raftlessons.replication.keyvalue.wire.Reply;
import io.raftlessons.replication.keyvalue.wire.Request;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** Uses two partitions: the key "d" is in partition 0, and the key "b" in partition 1. */
class KeyValuePartitionsTest {
  private static final KeyValueMachine.Limits LIMITS = KeyValueMachine.Limits.defaults();

  private long index;
  private long session;

  private static KeyValuePartitions machine(long cluster) {
    return new KeyValuePartitions(new Division(2, cluster), new KeyValueMachine(), LIMITS);
  }

  /** Returns the commands of a client of the Raft group that executes these operations. */
  private List<Command> commands(Request... operations) {
    List<Command> commands = new ArrayList<>();
    session = ++index;
    commands.add(new Command(index, index, KeyValueCommands.openSession()));
    long seq = 0;
    for (Request operation : operations) {
      seq++;
      byte[] command = KeyValueCommands.inSession(operation, session, seq, seq);
      commands.add(new Command(++index, index, command));
    }
    return commands;
  }

  private static String get(KeyValuePartitions machine, int partition, String key) {
    byte[] query = KeyValueCommands.get(key).toByteArray();
    return KeyValueCommands.reply(machine.query(partition, query)).getText();
  }

  private static byte[] snapshot(StateMachine machine) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    machine.snapshot().writeTo(out);
    return out.toByteArray();
  }

  private static KeyValuePartitions restored(long cluster, byte[] snapshot) throws IOException {
    KeyValuePartitions machine = machine(cluster);
    machine.restore(new ByteArrayInputStream(snapshot));
    return machine;
  }

  private static Request chainOf(int partition) {
    return KeyValueCommands.put(KeyValuePartitions.chainKey(1, partition), "{}");
  }

  /** Returns a machine whose partition 0 has begun and has applied one more record. */
  private KeyValuePartitions begun() {
    KeyValuePartitions machine = machine(1);
    machine.apply(
        commands(KeyValueCommands.put("d", "1"), KeyValueCommands.put("b", "2"), chainOf(0)));
    machine.apply(0, List.of(new Command(1, 50, KeyValueCommands.openSession())));
    return machine;
  }

  @Test
  void partitionTakesItsKeysWhenItsChainIsStored() {
    KeyValuePartitions machine = machine(1);
    machine.apply(commands(KeyValueCommands.put("d", "1"), KeyValueCommands.put("b", "2")));
    assertThat(machine.next()).containsExactly(0, 0);
    machine.apply(commands(chainOf(0)));
    assertThat(machine.next()).containsExactly(1, 0);
    assertThat(get(machine, 0, "d")).isEqualTo("1");
    assertThat(get(machine, 1, "b")).isEmpty();
    machine.apply(commands(chainOf(1)));
    assertThat(get(machine, 1, "b")).isEqualTo("2");
  }

  /** Servers apply the same commands in batches of different sizes. */
  @Test
  void partitionBeginsWithTheSameStateWhateverTheBatches() throws Exception {
    List<Command> commands = commands(chainOf(0), KeyValueCommands.put("/later", "1"));
    KeyValuePartitions atOnce = machine(1);
    atOnce.apply(commands);
    KeyValuePartitions oneByOne = machine(1);
    commands.forEach(command -> oneByOne.apply(List.of(command)));
    assertThat(snapshot(atOnce)).isEqualTo(snapshot(oneByOne));
  }

  @Test
  void snapshotRestoresAllPartitions() throws Exception {
    KeyValuePartitions machine = begun();
    KeyValuePartitions restored = restored(1, snapshot(machine));
    assertThat(restored.next()).containsExactly(2, 0);
    assertThat(get(restored, 0, "d")).isEqualTo("1");
    assertThat(snapshot(restored)).isEqualTo(snapshot(machine));
    restored.apply(commands(chainOf(1)));
    assertThat(get(restored, 1, "b")).isEqualTo("2");
  }

  @Test
  void restoredStateSharesUnchangedValuesWithTheOldState() throws Exception {
    KeyValuePartitions ahead = begun();
    KeyValuePartitions behind = restored(1, snapshot(ahead));
    Object before = arrayOfFirstValue(behind.machine(0));
    ahead.apply(0, List.of(new Command(2, 60, KeyValueCommands.openSession())));
    ahead.apply(commands(KeyValueCommands.put("b", "3"), chainOf(1)));
    behind.restore(new ByteArrayInputStream(snapshot(ahead)));
    assertThat(behind.next()).containsExactly(3, 1);
    assertThat(arrayOfFirstValue(behind.machine(0))).isSameAs(before);
    assertThat(get(behind, 1, "b")).isEqualTo("3");
  }

  private static Object arrayOfFirstValue(KeyValueMachine machine) throws Exception {
    Field bytes = TextMap.Entry.class.getDeclaredField("bytes");
    bytes.setAccessible(true);
    return bytes.get(machine.values().iterator().next());
  }

  @Test
  void singleMachineReadsSnapshotOfPartitions() throws Exception {
    KeyValueMachine single = new KeyValueMachine();
    single.restore(new ByteArrayInputStream(snapshot(begun())));
    for (String key : List.of("d", "b")) {
      Reply reply = KeyValueCommands.reply(single.query(KeyValueCommands.get(key).toByteArray()));
      assertThat(reply.getText()).as(key).isEqualTo(key.equals("d") ? "1" : "2");
    }
  }

  /** The new cluster has none of the segments that the old chains name. */
  @Test
  void clusterRestoredFromAnotherOneBeginsItsPartitionsAnew() throws Exception {
    KeyValuePartitions restored = restored(2, snapshot(begun()));
    assertThat(restored.next()).containsExactly(0, 0);
    restored.apply(commands(KeyValueCommands.put(KeyValuePartitions.chainKey(2, 0), "{}")));
    assertThat(restored.next()).containsExactly(1, 0);
    assertThat(get(restored, 0, "d")).isEqualTo("1");
  }

  @Test
  void olderSnapshotDoesNotReplaceNewerPartition() throws Exception {
    KeyValuePartitions machine = begun();
    byte[] older = snapshot(machine);
    machine.apply(0, List.of(new Command(2, 60, KeyValueCommands.openSession())));
    machine.restore(new ByteArrayInputStream(older));
    assertThat(machine.next()).containsExactly(3, 0);
  }

  @Test
  void missingRecordIsRefused() {
    KeyValuePartitions machine = begun();
    assertThatThrownBy(
            () -> machine.apply(0, List.of(new Command(3, 60, KeyValueCommands.openSession()))))
        .hasMessage("record 3 of partition 0 follows after 1");
  }

  /** Otherwise its next snapshot would contain the keys of the partition twice. */
  @Test
  void partitionDoesNotBeginWithTheSnapshotOfAnotherServer() throws Exception {
    List<Command> early = commands(KeyValueCommands.put("d", "1"));
    List<Command> late = commands(chainOf(0));
    KeyValuePartitions ahead = machine(1);
    ahead.apply(early);
    ahead.apply(late);
    KeyValuePartitions behind = machine(1);
    behind.apply(early);
    behind.catchUp(KeyValuePartitions.read(new ByteArrayInputStream(snapshot(ahead))));
    assertThat(behind.next()).containsExactly(0, 0);
    assertThat(snapshot(restored(1, snapshot(behind)))).isEqualTo(snapshot(behind));
    behind.apply(late);
    assertThat(snapshot(behind)).isEqualTo(snapshot(ahead));
  }

  @Test
  void partitionBeginsWithTheChainKeyOfEveryLocale() {
    for (Locale locale : Locale.getAvailableLocales()) {
      String key = String.format(locale, "/log/%016x/%d", 1, 1);
      KeyValuePartitions machine = machine(1);
      machine.apply(commands(KeyValueCommands.put(key, "{}")));
      assertThat(machine.next()).as(key).containsExactly(0, 1);
      assertThat(machine.storedChainKeys(1)).containsExactly(key);
    }
  }

  @Test
  void snapshotWithAnOverlookedChainBeginsItsPartitionButUndoesNoRecord() throws IOException {
    KeyValueMachine group = new KeyValueMachine();
    group.apply(commands(KeyValueCommands.put("/log/0000000000000001/\u06f0", "{}")));
    assertThat(restored(1, snapshot(group)).next()).containsExactly(1, 0);
    KeyValuePartitions ahead = begun();
    ahead.restore(new ByteArrayInputStream(snapshot(group)));
    assertThat(ahead.next()).containsExactly(2, 0);
  }
}
