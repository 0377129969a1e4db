package io.raftlessons.snapshots.script;

import io.raftlessons.core.Effect;
import io.raftlessons.membership.script.MembershipWording;
import io.raftlessons.script.Wording;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.InstallSnapshot;
import io.raftlessons.wire.InstallSnapshotReply;
import java.util.Locale;
import java.util.Optional;

/** Describes the messages of lesson 4 in the output of scripts. */
final class SnapshotWording implements Wording {
  private final Wording membership = new MembershipWording();

  @Override
  public String message(Envelope message) {
    return switch (message.getBodyCase()) {
      case INSTALL_SNAPSHOT -> {
        InstallSnapshot install = message.getInstallSnapshot();
        yield String.format(
            Locale.ROOT,
            "InstallSnapshot term=%d up to %d offset=%d bytes=%d",
            message.getTerm(),
            install.getMeta().getIndex(),
            install.getOffset(),
            install.getData().size());
      }
      case INSTALL_SNAPSHOT_REPLY -> {
        InstallSnapshotReply reply = message.getInstallSnapshotReply();
        yield String.format(
            Locale.ROOT,
            "InstallSnapshotReply term=%d offset=%d%s",
            message.getTerm(),
            reply.getOffset(),
            reply.getInstalled() ? " installed" : "");
      }
      default -> membership.message(message);
    };
  }

  @Override
  public Optional<String> effect(Effect effect) {
    return membership.effect(effect);
  }

  @Override
  public Optional<String> field(String name, String value) {
    return membership.field(name, value);
  }
}
