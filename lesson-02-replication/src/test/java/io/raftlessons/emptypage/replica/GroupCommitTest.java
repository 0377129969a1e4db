package io.raftlessons.emptypage.replica;

import static io.raftlessons.emptypage.network.Network.MAX_PACKET_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.AppendEntriesReply;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import io.raftlessons.emptypage.RaftServer.Saved;
import io.raftlessons.emptypage.lesson2.PlainRaft;
import io.raftlessons.emptypage.network.Packets;
import io.raftlessons.emptypage.snapshotfile.PlainSnapshotFile;
import io.raftlessons.emptypage.snapshots.SnapshotServer;
import io.raftlessons.emptypage.snapshots.SnapshotServer.InstallSnapshot;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.storage.PlainStorage;
import io.raftlessons.emptypage.storage.PowerCuts;
import io.raftlessons.emptypage.storage.SavedState;
import io.raftlessons.emptypage.store.ReadServer.ReadOutside;
import io.raftlessons.runtime.Disk;
import io.raftlessons.runtime.MapDbVolume;
import io.raftlessons.sim.TestDisk;
import io.raftlessons.wire.plain.Wire.Packet;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Cuts the power at each operation of the disk, and compares the disk with all that has left. */
class GroupCommitTest {
  private static final RaftReplica.RaftFactory PLAIN =
      (me, servers, saved, snapshot, outside) -> new PlainRaft(me, servers, saved, outside);

  private final List<Packet> sent = new ArrayList<>();
  private final List<String> answered = new ArrayList<>();

  @Test
  void singleVoterAnswersOnlySavedCommands() throws IOException {
    cutPower(
        (me, servers, saved, snapshot, outside) -> new SingleVoter(outside),
        replica -> {
          List.of("a", "b").forEach(replica::propose);
          replica.flush();
          // The second batch has a snapshot of an entry that is not on the disk yet.
          replica.propose("c");
          replica.tick();
          replica.compact(3, "abc");
          replica.propose("d");
          replica.flush();
        },
        disk -> {
          List<String> log = disk.saved().log().stream().map(Entry::command).toList();
          String commands = disk.snapshot().state() + String.join("", log);
          assertThat("abcd").startsWith(commands);
          assertThat(commands).startsWith(String.join("", answered));
          sent.forEach(
              packet ->
                  packet
                      .getPayloadsList()
                      .forEach(answer -> assertThat(commands).contains(answer.toStringUtf8())));
        });
    assertThat(answered).containsExactly("a", "b", "c", "d");
  }

  @Test
  void followerConfirmsOnlySavedVotesAndEntries() throws IOException {
    cutPower(
        PLAIN,
        replica -> {
          replica.receive(Packets.toPacket(1, new RequestVote(1, 0, 0)));
          replica.flush();
          replica.receive(Packets.toPacket(1, new AppendEntries(1, 0, 0, entries("a"), 0)));
          replica.receive(Packets.toPacket(1, new AppendEntries(1, 1, 1, entries("b"), 0)));
          replica.flush();
        },
        disk -> {
          for (Message message : messages()) {
            assertThat(disk.saved().votedFor()).isEqualTo(1);
            if (message instanceof AppendEntriesReply reply) {
              assertThat(disk.saved().log()).hasSizeGreaterThan(reply.prevLogIndex());
            }
          }
        });
    assertThat(sent).hasSize(3);
  }

  @Test
  void leaderSendsOnlySavedTermsAndEntries() throws IOException {
    cutPower(
        PLAIN,
        replica -> {
          elect(replica);
          List.of("a", "b").forEach(replica::propose);
          replica.flush();
        },
        disk -> {
          for (Message message : messages()) {
            assertThat(disk.saved().currentTerm()).isEqualTo(message.term());
            if (message instanceof AppendEntries append) {
              assertThat(append.entries()).isSubsetOf(disk.saved().log());
            }
          }
        });
    assertThat(messages()).contains(new AppendEntries(1, 0, 0, entries("a", "b"), 0));
  }

  @Test
  void waitingTasksShareOneSaveAndOnePacketForEachFollower() throws IOException {
    RaftReplica<Echo> replica = start(new TestDisk(1).disk, PLAIN);
    elect(replica);
    sent.clear();
    MainLoop<RaftReplica<Echo>> loop = new MainLoop<>(Duration.ofHours(1));
    List.of("a", "b", "c").forEach(command -> loop.offer(server -> server.propose(command)));
    Runnable flushAndEnd =
        () -> {
          replica.flush();
          throw new IllegalStateException("the end");
        };

    assertThatThrownBy(() -> loop.run(replica, () -> {}, flushAndEnd)).hasMessage("the end");

    Message all = new AppendEntries(1, 0, 0, entries("a", "b", "c"), 0);
    assertThat(messages()).containsExactly(all, all);
    assertThat(replica.status())
        .contains("\"role\": \"leader\"", "\"saves\": 1,", "\"savedEntries\": 3}");
  }

  @Test
  void largePayloadsAreSpreadOverPacketsThatTheNetworkAccepts() {
    Outbox outbox = new Outbox(0, sent::add);
    Collections.nCopies(20, ByteString.copyFrom(new byte[600_000])).forEach(outbox::add);
    outbox.flush();
    assertThat(sent).allMatch(packet -> packet.getSerializedSize() < MAX_PACKET_BYTES);
    assertThat(sent.stream().mapToInt(Packet::getPayloadsCount).sum()).isEqualTo(20);
  }

  @Tag("slow")
  @ParameterizedTest(name = "{0}")
  @CsvFileSource(resources = "/emptypage/group-commit-bugs.txt", delimiterString = " | ")
  void knownBugFailsItsTest(String test, String find, String replace) throws IOException {
    SourceBug.assertFails(
        "emptypage.replica.GroupCommitTest#" + test, "emptypage/replica/Batch", find, replace);
  }

  private void cutPower(
      RaftReplica.RaftFactory raft, Consumer<RaftReplica<Echo>> work, Consumer<SavedState> check)
      throws IOException {
    List<RaftReplica<Echo>> started = new ArrayList<>();
    new PowerCuts("Something has left before its save", 4)
        .afterEachOperation(
            disk -> started.add(start(disk, raft)),
            disk -> work.accept(started.remove(0)),
            disk -> check.accept(open(disk)));
  }

  private RaftReplica<Echo> start(Disk disk, RaftReplica.RaftFactory raft) throws IOException {
    sent.clear();
    answered.clear();
    return new RaftReplica<>(
        0,
        open(disk),
        (to, packet) -> sent.add(packet),
        new Random(1),
        raft,
        replica -> new Echo(replica, answered));
  }

  private static SavedState open(Disk disk) throws IOException {
    return new SavedState(
        new PlainStorage(MapDbVolume.open(disk, "raft.db")), new PlainSnapshotFile(disk));
  }

  private static void elect(RaftReplica<?> replica) {
    while (replica.term() == 0) {
      replica.tick();
      replica.flush();
    }
    replica.receive(Packets.toPacket(1, new RequestVoteReply(1, true)));
    replica.flush();
  }

  private List<Message> messages() {
    return sent.stream().flatMap(packet -> Packets.toMessage(packet).stream()).toList();
  }

  private static List<Entry> entries(String... commands) {
    return Stream.of(commands).map(command -> new Entry(1, command)).toList();
  }

  /** Confirms each applied command to a client of its own, and to another server. */
  private record Echo(RaftReplica<?> replica, List<String> answered) implements StateMachine {
    @Override
    public void apply(String command) {
      CompletableFuture<String> client = new CompletableFuture<>();
      client.thenAccept(answered::add);
      replica.answer(client, command);
      replica.send(1, ByteString.copyFromUtf8(command));
    }

    @Override
    public void readable(int id) {}

    @Override
    public void receive(int from, ByteString payload) {}

    @Override
    public String snapshot() {
      return "";
    }

    @Override
    public void restore(String snapshot) {}
  }

  /** A leader that is its own majority, and so applies an entry as soon as its save returns. */
  private static final class SingleVoter implements SnapshotServer {
    private final ReadOutside outside;
    private final List<Entry> log = new ArrayList<>();
    private int lastIndex;

    SingleVoter(ReadOutside outside) {
      this.outside = outside;
    }

    @Override
    public void propose(String command) {
      log.add(new Entry(1, command));
      outside.save(new Saved(1, 0, log));
      outside.apply(++lastIndex, new Entry(1, command));
    }

    @Override
    public void compact(int index, String state) {
      log.clear();
      outside.save(new Saved(1, 0, log), new Snapshot(index, 1, Set.of(0), state));
    }

    @Override
    public boolean isLeader() {
      return true;
    }

    @Override
    public void tick() {}

    @Override
    public void receive(int from, Message message) {}

    @Override
    public void receive(int from, InstallSnapshot message) {}

    @Override
    public void addVoter(int server) {}

    @Override
    public void removeServer(int server) {}
  }
}
