package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.core.Role;
import io.raftlessons.runtime.CapturedLog;
import io.raftlessons.runtime.Transport;
import io.raftlessons.runtime.Undeclared;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Envelope;
import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a program's own transport that throws in the calls about addresses. */
class ThrowingTransportTest {
  private static final Duration SOON = Duration.ofSeconds(30);

  private static final class ThrowingTransport implements Transport {
    @Override
    public Optional<String> addressProblem(String id, String address) {
      parse(address);
      return Optional.empty();
    }

    @Override
    public void members(Configuration latest) {
      latest.getServersList().forEach(server -> parse(server.getAddress()));
    }

    private static void parse(String address) {
      if (address.equals("malformed")) {
        throw Undeclared.raise(new UnknownHostException("cannot parse"));
      }
    }

    @Override
    public SortedMap<String, String> unreachable() {
      throw new UnsupportedOperationException("not implemented");
    }

    @Override
    public void send(Envelope envelope) {}

    @Override
    public void handle(Consumer<Envelope> handler) {}

    @Override
    public void close() {}
  }

  @TempDir Path directory;

  @AutoClose private final CapturedLog log = new CapturedLog("io.raftlessons.membership").muted();

  private Raft leader() throws IOException {
    return leader(Raft.builder(RaftConfig.defaults("a")).bootstrap());
  }

  private Raft leader(RaftBuilder builder) throws IOException {
    Raft raft =
        builder.transport(new ThrowingTransport()).open(directory, new RaftBuilderTest.Count());
    await().atMost(SOON).until(() -> raft.state() == Role.LEADER);
    return raft;
  }

  @Test
  void serverWithMalformedMemberKeepsRunningRestartsAndCorrectsTheAddress() throws IOException {
    try (Raft raft = leader()) {
      assertThat(raft.addNonvoter("b", "malformed", 0, SOON)).succeedsWithin(SOON);
      assertThat(log.messages())
          .anyMatch(line -> line.contains("addressProblem failed for malformed"))
          .anyMatch(line -> line.contains("Transport.members failed"));
    }
    try (Raft raft = leader(Raft.builder(RaftConfig.defaults("a")))) {
      assertThat(raft.addNonvoter("b", "b", 0, SOON)).succeedsWithin(SOON);
    }
  }

  @Test
  void moveToMalformedAddressFailsAndLeaderKeepsRunning() throws IOException {
    try (Raft raft = leader()) {
      assertThat(raft.addNonvoter("b", "b", 0, SOON)).succeedsWithin(SOON);

      assertThatThrownBy(raft.addNonvoter("b", "malformed", 0, SOON)::join)
          .hasMessageContainingAll("cannot parse", "b stays at b");

      assertThat(raft.apply(new byte[0])).succeedsWithin(SOON);
      assertThat(raft.stats()).containsEntry("failure", "none");
    }
  }
}
