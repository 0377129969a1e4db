package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.AppendEntriesReply;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import io.raftlessons.emptypage.snapshots.SnapshotServer.InstallSnapshot;
import io.raftlessons.emptypage.snapshots.SnapshotServer.Snapshot;
import io.raftlessons.emptypage.store.ReadServer.Probe;
import io.raftlessons.wire.Envelope;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class EnvelopesTest {
  @Test
  void messagesKeepAllFieldsInEnvelopes() {
    for (Message message :
        List.of(
            new RequestVote(1, 2, 3),
            new RequestVoteReply(1, true),
            new RequestVoteReply(1, false),
            new AppendEntries(1, 2, 3, List.of(new Entry(4, "ü"), new Entry(5, "")), 6),
            new AppendEntriesReply(1, true, 2, 3, 4, -1))) {
      assertThat(Envelopes.unwrap(Envelopes.wrap(message).build())).isEqualTo(message);
    }
  }

  @Test
  void snapshotArrivesWithItsVotersAndItsState() throws Exception {
    for (Snapshot snapshot :
        List.of(new Snapshot(7, 2, Set.of(0, 3, 6), "x=é\n"), new Snapshot(0, 0, Set.of(), ""))) {
      InstallSnapshot message = new InstallSnapshot(3, snapshot);
      Envelope arrived = overTheWire(Envelopes.wrap(message));
      assertThat(Envelopes.isSnapshot(arrived)).isTrue();
      assertThat(Envelopes.isProbe(arrived)).isFalse();
      assertThat(Envelopes.unwrapSnapshot(arrived)).isEqualTo(message);
    }
  }

  @Test
  void probeAndItsReplyArriveWithAnyRound() throws Exception {
    for (int round : new int[] {0, 5, -1, Integer.MAX_VALUE}) {
      for (Probe message : List.of(new Probe(3, round, false), new Probe(3, round, true))) {
        Envelope arrived = overTheWire(Envelopes.wrap(message));
        assertThat(Envelopes.isProbe(arrived)).isTrue();
        assertThat(Envelopes.isSnapshot(arrived)).isFalse();
        assertThat(Envelopes.unwrapProbe(arrived)).isEqualTo(message);
      }
    }
  }

  private static Envelope overTheWire(Envelope.Builder envelope)
      throws InvalidProtocolBufferException {
    return Envelope.parseFrom(envelope.build().toByteArray());
  }
}
