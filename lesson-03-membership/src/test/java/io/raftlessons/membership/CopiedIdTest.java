package io.raftlessons.membership;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.runtime.PeerIdentity;
import io.raftlessons.wire.Envelope;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which new addresses a leader gives to a member, depending on who answers there. */
class CopiedIdTest {
  private static final String NEW = "new:1";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final long FIRST_PROCESS = 1;
  private static final long SECOND_PROCESS = 2;
  private static final long EMPTY_DISK = 99;

  /** The disk in a {@link PeerIdentity} of a transport that does not know the disk. */
  private static final long UNKNOWN_DISK = 0;

  private final Map<String, PeerIdentity> answers = new TreeMap<>();
  private ManualGroup group;
  private MembershipNode leader;

  /** A follower, whose address is its id. */
  private String member;

  private void start(int voters) throws IOException {
    group = ManualGroup.running(voters);
    leader = group.leader();
    member = group.followers().get(0);
    group.host(leader.id()).identities =
        address -> CompletableFuture.completedFuture(Optional.ofNullable(answers.get(address)));
    answers.put(member, new PeerIdentity(FIRST_PROCESS, diskOf(member)));
  }

  private long diskOf(String id) {
    return group.host(id).storage;
  }

  private void assertRefused(String id, String difference) {
    ConfigurationStatus before = leader.getConfiguration();
    String cause = "the id " + id + " already belongs to the member at " + id;
    assertThat(group.outcome(leader.addVoter(id, NEW, 0, TIMEOUT))).contains(cause, difference);
    assertThat(group.outcome(leader.addNonvoter(id, NEW, 0, TIMEOUT))).contains(cause, difference);
    assertThat(leader.getConfiguration()).isEqualTo(before);
    assertThat(group.await(leader.barrier())).isCompleted();
  }

  private void assertMoves(String id, String address) {
    assertThat(group.await(leader.addVoter(id, address, 0, TIMEOUT))).isCompleted();
    assertThat(addressOf(id)).isEqualTo(address);
  }

  private String addressOf(String id) {
    return requireNonNull(Configurations.find(leader.getConfiguration().latest(), id)).getAddress();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void newMachineWithTheIdOfAVoterIsRefused(int voters) throws IOException {
    start(voters);
    answers.put(NEW, new PeerIdentity(SECOND_PROCESS, EMPTY_DISK));
    assertRefused(member, "has another disk");
  }

  @Test
  void newMachineWithTheIdOfAVoterThatIsDownIsRefused() throws IOException {
    start(3);
    group.kill(member);
    answers.remove(member);
    group.run(1_000);
    answers.put(NEW, new PeerIdentity(SECOND_PROCESS, EMPTY_DISK));
    assertRefused(member, "has another disk");
  }

  @Test
  void diskThatIsRecordedDuringTheCheckOfAMoveCounts() throws IOException {
    group = new ManualGroup();
    member = "s3";
    group.cutOff.add(member);
    leader = group.bootstrap(3).leader();
    CompletableFuture<Optional<PeerIdentity>> answer = new CompletableFuture<>();
    group.host(leader.id()).identities = address -> answer;
    CompletableFuture<ChangeResult> move = leader.addVoter(member, NEW, 0, TIMEOUT);
    group.run(100);
    assertThat(recordedDiskOf(member)).isZero();

    // The leader must hear only a PreVote. After a reply to AppendEntries, it would expect the
    // member's disk even if the configuration did not record that disk.
    group.cutOff.clear();
    lose(message -> message.getFrom().equals(member));
    group.run(100);
    lose(message -> message.getTo().equals(member));
    group.run(1_000);
    assertThat(recordedDiskOf(member)).isEqualTo(diskOf(member));

    answer.complete(Optional.of(new PeerIdentity(SECOND_PROCESS, EMPTY_DISK)));
    assertThat(group.outcome(move)).contains("has another disk");
  }

  private long recordedDiskOf(String id) {
    return requireNonNull(Configurations.find(leader.getConfiguration().latest(), id)).getStorage();
  }

  private void lose(Predicate<Envelope> isLost) {
    group.sent =
        message -> isLost.test(message) ? message.toBuilder().setTo("nobody").build() : message;
  }

  @Test
  void newMachineWithTheIdOfANonvoterIsRefused() throws IOException {
    start(2);
    group.start("s3");
    group.await(leader.addNonvoter("s3", "s3", 0, TIMEOUT));
    group.run(100);
    answers.put(NEW, new PeerIdentity(SECOND_PROCESS, EMPTY_DISK));
    assertRefused("s3", "has another disk");
  }

  @Test
  void newMachineWithTheIdOfTheLeaderIsRefused() throws IOException {
    start(3);
    answers.put(NEW, new PeerIdentity(0, UNKNOWN_DISK));
    assertRefused(leader.id(), "is a second process");
  }

  @Test
  void secondProcessIsRefusedWhileTheMemberRuns() throws IOException {
    start(3);
    answers.put(NEW, new PeerIdentity(SECOND_PROCESS, diskOf(member)));
    assertRefused(member, "is a second process");
    answers.put(member, new PeerIdentity(FIRST_PROCESS, UNKNOWN_DISK));
    answers.put(NEW, new PeerIdentity(SECOND_PROCESS, UNKNOWN_DISK));
    assertRefused(member, "is a second process");
  }

  @Test
  void copyOfTheDiskIsRefusedWhileTheMemberIsSilentButAnswersAtItsAddress() throws IOException {
    start(3);
    group.cutOff.add(member);
    group.run(3_000);
    answers.put(NEW, new PeerIdentity(SECOND_PROCESS, diskOf(member)));
    assertRefused(member, "is a second process");
  }

  @Test
  void copyOfTheDiskIsRefusedAlsoAfterARefusedMessageWithTheMembersId() throws IOException {
    start(3);
    group.stores.remove(member);
    group.start(member);
    group.run(100);
    answers.put(NEW, new PeerIdentity(SECOND_PROCESS, answers.get(member).storage()));
    assertRefused(member, "is a second process");
  }

  @Test
  void moveToAnAddressWhereNobodyAnswersDoesNotWaitForTheOldAddress() throws IOException {
    start(3);
    group.host(leader.id()).identities =
        address ->
            address.equals(NEW)
                ? CompletableFuture.completedFuture(Optional.empty())
                : new CompletableFuture<>();
    assertMoves(member, NEW);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void serverThatHasMovedWithItsDiskGetsItsNewAddress(boolean namesDisk) throws IOException {
    start(3);
    answers.remove(member);
    answers.put(NEW, new PeerIdentity(SECOND_PROCESS, namesDisk ? diskOf(member) : UNKNOWN_DISK));
    assertMoves(member, NEW);
  }

  @Test
  void serverWithAnotherDiskAtTheOldAddressDoesNotPreventAMove() throws IOException {
    start(3);
    answers.put(member, new PeerIdentity(SECOND_PROCESS, EMPTY_DISK));
    answers.put(NEW, new PeerIdentity(FIRST_PROCESS, diskOf(member)));
    assertMoves(member, NEW);
  }

  @Test
  void runningServerGetsANewName() throws IOException {
    start(3);
    answers.put(NEW, new PeerIdentity(FIRST_PROCESS, diskOf(member)));
    assertMoves(member, NEW);
  }

  @Test
  void moveMayBeAnnouncedAndIsUndoneIfANewMachineStartsThere() throws IOException {
    start(3);
    assertMoves(member, NEW);
    group.stores.remove(member);
    group.start(member);
    answers.put(NEW, new PeerIdentity(SECOND_PROCESS, UNKNOWN_DISK));
    group.run(100);
    assertMoves(member, member);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void failedProbeOfEitherAddressFailsOnlyTheCall(boolean atNewAddress) throws IOException {
    start(3);
    String failing = atNewAddress ? NEW : member;
    PeerIdentity identity = new PeerIdentity(FIRST_PROCESS, diskOf(member));
    group.host(leader.id()).identities =
        address ->
            address.equals(failing)
                ? CompletableFuture.failedFuture(new IOException("no route"))
                : CompletableFuture.completedFuture(Optional.of(identity));
    assertProbeFails("no route");
  }

  @Test
  void cancelledProbeFailsOnlyTheCall() throws IOException {
    start(3);
    CompletableFuture<Optional<PeerIdentity>> cancelled = new CompletableFuture<>();
    cancelled.cancel(false);
    group.host(leader.id()).identities = address -> cancelled;
    assertProbeFails("you can retry");
  }

  @Test
  void probeThatThrowsFailsOnlyTheCall() throws IOException {
    start(3);
    group.host(leader.id()).identities =
        address -> {
          throw new IllegalStateException("not connected");
        };
    assertProbeFails("not connected");
  }

  private void assertProbeFails(String cause) {
    assertThat(group.outcome(leader.addVoter(member, NEW, 0, TIMEOUT)))
        .contains("Transport.identify", cause);
    assertThat(addressOf(member)).isEqualTo(member);
    assertThat(group.await(leader.barrier())).isCompleted();
  }

  @Test
  void laterChangeWaitsUntilTheNewAddressHasAnswered() throws IOException {
    start(3);
    CompletableFuture<Optional<PeerIdentity>> answer = new CompletableFuture<>();
    group.host(leader.id()).identities = address -> answer;
    CompletableFuture<ChangeResult> move = leader.addVoter(member, NEW, 0, TIMEOUT);
    CompletableFuture<ChangeResult> removal = leader.removeServer(member, 0, TIMEOUT);
    group.run(100);
    assertThat(addressOf(member)).isEqualTo(member);

    answer.complete(Optional.empty());

    assertThat(group.await(removal)).isCompleted();
    assertThat(move.join().index()).isLessThan(removal.join().index());
  }
}
