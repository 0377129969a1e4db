package io.raftlessons.emptypage.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.RaftServer.AppendEntries;
import io.raftlessons.emptypage.RaftServer.AppendEntriesReply;
import io.raftlessons.emptypage.RaftServer.Entry;
import io.raftlessons.emptypage.RaftServer.Message;
import io.raftlessons.emptypage.RaftServer.RequestVote;
import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import io.raftlessons.wire.plain.Wire.Packet;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class PacketsTest {
  @Test
  void everyFieldOfEveryMessageSurvivesTheWire() throws IOException {
    List<Entry> entries = List.of(new Entry(5, "x"), new Entry(6, ""));
    for (Message message :
        List.of(
            new RequestVote(1, 2, 3),
            new RequestVoteReply(1, true),
            new RequestVoteReply(0, false),
            new AppendEntries(1, 2, 3, entries, 4),
            new AppendEntriesReply(1, true, 2, 3, 4, 5))) {
      Packet packet = Packet.parseFrom(Packets.toPacket(2, message).toByteArray());
      assertThat(packet.getFrom()).isEqualTo(2);
      assertThat(Packets.toMessage(packet)).contains(message);
    }
  }

  @Test
  void wireCarriesFieldNumbersAsChapter3Shows() {
    assertThat(Packets.toPacket(0, new RequestVote(7, 5, 0)).getRequestVote().toByteArray())
        .containsExactly(0x08, 7, 0x10, 5);
  }
}
