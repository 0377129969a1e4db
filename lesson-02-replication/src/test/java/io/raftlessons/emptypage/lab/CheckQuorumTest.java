package io.raftlessons.emptypage.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.check.Goal;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.check.Referee;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests check-quorum in our solutions, because the checker does not demand it. */
@Tag("slow")
@Tag("release")
class CheckQuorumTest {
  private record Post(int from, int to, Object message) {}

  @ParameterizedTest
  @EnumSource(names = {"MEMBERS", "SNAPSHOTS", "STORE"})
  void deposedLeaderBlocksElectionsOnlyWithoutCheckQuorum(RaftLesson lesson) throws IOException {
    List<Variant> pair =
        Variant.of(lesson).stream()
            .filter(variant -> List.of("plain", "withoutCheckQuorum").contains(variant.name()))
            .toList();
    Map<String, byte[]> classes = Variant.compile(pair);

    assertThat(leadersAtTheEnd(pair.get(0).load(classes))).singleElement().isIn(3, 4);
    assertThat(leadersAtTheEnd(pair.get(1).load(classes))).containsExactly(0);
  }

  /**
   * Pauses the leader s0 while s1 and s2 add s3 and s4. Then s1 and s2 stop, so the new voters need
   * the vote of s0, which sends its heartbeats only to s1 and s2.
   */
  private static List<Integer> leadersAtTheEnd(Implementation implementation) {
    Network network = new Network(implementation);
    Referee referee = network.referee;
    referee.server(0).tickUntilItSends(referee.server(0)::tick);
    assertThat(network.run(10, List.of(0, 1, 2))).containsExactly(0);
    for (int newcomer = 3; newcomer <= 4; newcomer++) {
      referee.server(network.run(200, List.of(1, 2, 3, 4)).get(0)).addVoter(newcomer);
    }
    network.run(20, List.of(1, 2, 3, 4));
    assertThat(referee.appliedVoters()).isEqualTo(0b11111);
    return network.run(1_000, List.of(0, 3, 4));
  }

  private static final class Network {
    final Referee referee;
    private final Queue<Post> inFlight = new ArrayDeque<>();

    Network(Implementation implementation) {
      referee = new Referee(implementation, Goal.MEMBERS, 5);
      for (int server = 0; server < referee.size(); server++) {
        int from = server;
        referee.start(from, (to, message) -> inFlight.add(new Post(from, to, message)));
      }
    }

    /** Lets some servers tick and exchange messages, and returns the leaders among them. */
    List<Integer> run(int ticks, List<Integer> running) {
      for (int time = 0; time < ticks; time++) {
        while (!inFlight.isEmpty()) {
          Post post = inFlight.remove();
          if (running.contains(post.from()) && running.contains(post.to())) {
            referee.server(post.to()).receive(post.from(), post.message());
          }
        }
        running.forEach(server -> referee.server(server).tick());
      }
      return running.stream().filter(server -> referee.server(server).isLeader()).toList();
    }
  }
}
