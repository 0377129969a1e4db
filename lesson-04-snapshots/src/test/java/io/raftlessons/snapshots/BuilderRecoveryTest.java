package io.raftlessons.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchIOException;

import io.raftlessons.core.RaftConfig;
import io.raftlessons.membership.Configurations;
import io.raftlessons.runtime.ClosedDirectory;
import io.raftlessons.runtime.FileStableStore;
import io.raftlessons.runtime.RealDisk;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.HardState;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link RaftBuilder#recover}. docs/embed/library.md shows a part of this class. */
@Timeout(120)
class BuilderRecoveryTest {
  private final Path root;
  @AutoClose private final TcpGroup group;

  BuilderRecoveryTest(@TempDir Path root) {
    this.root = root;
    group = new TcpGroup(root);
  }

  private static void recover(
      RaftConfig config, Path directory, String addressOfS1, String addressOfS2)
      throws IOException {
    Configuration survivors =
        Configuration.newBuilder()
            .addServers(Configurations.voter("s1", addressOfS1))
            .addServers(Configurations.voter("s2", addressOfS2))
            .build();
    Raft.builder(config).recover(directory, survivors);
  }

  @Test
  @Tag("slow")
  void twoOfFiveServersKeepAllWritesThatEitherHasAndTakeANewMember() throws IOException {
    group.create("s2", "s1", "s3", "s4", "s5");
    group.write(3);
    assertThat(group.count("s1")).isEqualTo(3);
    group.stop("s1");
    group.leader().snapshot().join();
    group.write(4);
    assertThat(group.count("s2")).isEqualTo(7);
    group.close();

    // The second call for s1 stands for an operator who does not know whether the first one ended.
    for (String id : List.of("s1", "s1", "s2")) {
      recover(
          RaftConfig.defaults(id), group.directory(id), group.address("s1"), group.address("s2"));
    }
    group.start("s1");
    group.start("s2");
    group.write(1);
    group.add("s6");

    assertThat(List.of("s1", "s2", "s6")).map(group::count).containsOnly(8);
  }

  /** Recovers s1 alone, and lets it write a command. */
  private void recoverAndRun(RaftBuilder builder) throws IOException {
    builder.recover(group.directory("s1"), group.voters("s1"));
    group.start("s1");
    group.write(1);
    group.stop("s1");
  }

  /** Returns the value that the refusal of a recovery names. */
  private long refusedWithValue(RaftBuilder builder, String... members) throws IOException {
    HardState before = changeHardState(state -> state);
    IOException refusal =
        catchIOException(() -> builder.recover(group.directory("s1"), group.voters(members)));
    assertThat(refusal).hasMessageContaining("has run since its last recovery");
    assertThat(changeHardState(state -> state)).isEqualTo(before);
    return Long.parseLong(refusal.getMessage().replaceAll(".*repeatRecovery\\((\\d+).*", "$1"));
  }

  private HardState changeHardState(UnaryOperator<HardState.Builder> change) throws IOException {
    try (var stable = new FileStableStore(new RealDisk(group.directory("s1")), "state")) {
      stable.save(change.apply(stable.load().toBuilder()).build());
      return stable.load();
    }
  }

  @Test
  void repeatedRecoveryNeedsValueThatIsStaleAfterTheNextStart() throws IOException {
    group.create("s1");
    group.stop("s1");
    recoverAndRun(group.builder("s1"));

    long value = refusedWithValue(group.builder("s1"), "s1");
    recoverAndRun(group.builder("s1").repeatRecovery(value));

    assertThat(refusedWithValue(group.builder("s1").repeatRecovery(value), "s1"))
        .isNotEqualTo(value);
    group.start("s1");
    assertThat(group.count("s1")).isEqualTo(2);
  }

  @Test
  void recoveryWithOtherMembersIsNoRepeatUnlessVersion019HasMadeTheFirst() throws IOException {
    group.create("s1");
    group.stop("s1");
    group.builder("s1").recover(group.directory("s1"), group.voters("s1", "s2"));
    group.start("s1");
    group.stop("s1");
    refusedWithValue(group.builder("s1"), "s2", "s1");
    recoverAndRun(group.builder("s1"));

    changeHardState(state -> state.clearRecoveredMembers().clearRecoveredLife());

    recoverAndRun(
        group.builder("s1").repeatRecovery(refusedWithValue(group.builder("s1"), "s1", "s3")));
  }

  @Test
  void pathThatIsNoDirectoryOfAServerIsRefusedAndLeftAlone() throws IOException {
    group.create("s1");
    group.stop("s1");
    Path missing = root.resolve("missing");
    Path empty = Files.createDirectory(root.resolve("empty"));

    for (Path wrong : List.of(missing, empty, root, group.directory("s1").resolve("state"))) {
      assertThatThrownBy(() -> group.builder("s1").recover(wrong, group.voters("s1")))
          .isInstanceOf(IOException.class)
          .hasMessageContaining(wrong + " is not the directory of a server");
      assertThat(wrong.resolve("lock")).doesNotExist();
    }
    assertThat(missing).doesNotExist();
  }

  @Test
  void directoryThatTheAccountCannotReadIsDeniedAndNotMissing() throws Throwable {
    group.create("s1");
    group.stop("s1");
    Path directory = group.directory("s1");

    for (Path closed : List.of(directory, root)) {
      ClosedDirectory.check(
          closed,
          () ->
              assertThatThrownBy(() -> group.builder("s1").recover(directory, group.voters("s1")))
                  .isInstanceOf(AccessDeniedException.class)
                  .hasMessageContainingAll(directory.toString(), "permission denied"));
    }
  }

  @Test
  void directoryWithoutDataIsRefusedAndUnlocked() throws IOException {
    group.start("s1");
    group.stop("s1");

    assertThatThrownBy(() -> group.builder("s1").recover(group.directory("s1"), group.voters("s1")))
        .hasMessageContaining("nothing to recover");

    assertThat(group.start("s1").getConfiguration().latest().getServersList()).isEmpty();
  }

  @Test
  void runningServerAnotherServerAndConfigurationWithoutThisServerAreRefused() throws IOException {
    group.create("s1");
    group.write(1);
    Path directory = group.directory("s1");

    assertThatThrownBy(() -> group.builder("s1").recover(directory, group.voters("s1", "s2")))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("lock");
    group.stop("s1");
    assertThatThrownBy(() -> group.builder("s2").recover(directory, group.voters("s2")))
        .hasMessageContaining("belongs to another server");
    assertThatThrownBy(() -> group.builder("s1").recover(directory, group.voters("s2")))
        .hasMessageContaining("must also contain this server, s1");

    group.start("s1");
    assertThat(group.count("s1")).isEqualTo(1);
  }
}
