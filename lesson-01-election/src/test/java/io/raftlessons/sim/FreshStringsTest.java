package io.raftlessons.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.core.CoreFixture;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.HardState;
import io.raftlessons.wire.InstallSnapshot;
import io.raftlessons.wire.InstallSnapshotReply;
import io.raftlessons.wire.Server;
import io.raftlessons.wire.SnapshotMeta;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class FreshStringsTest {
  @Test
  void senderAndReceiverBecomeNewStrings() {
    Envelope message = CoreFixture.heartbeat("s2", 1);
    becomesNew(message, Envelope::getFrom);
    becomesNew(message, Envelope::getTo);
  }

  @Test
  void idsOfSnapshotsAndTheirMembersBecomeNewStrings() {
    SnapshotMeta.Builder meta =
        SnapshotMeta.newBuilder()
            .setId("snapshot")
            .setConfiguration(
                Configuration.newBuilder().addServers(Server.newBuilder().setId("s1")));
    Envelope install =
        Envelope.newBuilder()
            .setInstallSnapshot(InstallSnapshot.newBuilder().setMeta(meta))
            .build();
    becomesNew(install, m -> m.getInstallSnapshot().getMeta().getId());
    becomesNew(
        install, m -> m.getInstallSnapshot().getMeta().getConfiguration().getServers(0).getId());
    Envelope reply =
        Envelope.newBuilder()
            .setInstallSnapshotReply(InstallSnapshotReply.newBuilder().setId("snapshot"))
            .build();
    becomesNew(reply, m -> m.getInstallSnapshotReply().getId());
  }

  private static void becomesNew(Envelope message, Function<Envelope, String> string) {
    String before = string.apply(message);
    assertThat(FreshStrings.in(message)).isSameAs(message);
    assertThat(string.apply(message)).isEqualTo(before).isNotSameAs(before);
  }

  @Test
  void voteOfAHardStateBecomesANewString() {
    HardState state = CoreFixture.hardState(1, "s1");
    assertThat(FreshStrings.in(state).getVotedFor()).isEqualTo("s1").isNotSameAs("s1");
  }
}
