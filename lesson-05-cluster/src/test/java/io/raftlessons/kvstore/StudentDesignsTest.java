package io.raftlessons.kvstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.raftlessons.course.exercise.OwnClass;
import io.raftlessons.emptypage.RaftServer;
import io.raftlessons.emptypage.check.Implementation;
import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.ingress.Ingress.Attempt;
import io.raftlessons.emptypage.ingress.Ingress.Call;
import io.raftlessons.emptypage.ingress.Ingress.IngressOutside;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.Variant;
import io.raftlessons.emptypage.run.OneThreadCluster;
import io.raftlessons.emptypage.run.Program;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs each right design of the store and of the ingress in the nodes of kvstore. */
@Tag("slow")
class StudentDesignsTest {
  private final Program program = new Program(5, true);

  @ParameterizedTest
  @EnumSource(names = {"STORE", "INGRESS"})
  void rightDesignServesAfterARejectionAndAnExpiry(RaftLesson lesson) throws Exception {
    List<Variant> designs =
        Variant.of(lesson).stream().filter(each -> each.failedStage() == 0).toList();
    Map<String, byte[]> classes = Variant.compile(designs);
    assertThat(designs)
        .isNotEmpty()
        .allSatisfy(
            design -> {
              OneThreadCluster cluster = start(design, classes);
              cluster.tick(200);
              assertThat(cluster.append(0, "a", "order-17").text()).isEqualTo("a");
              assertThat(cluster.append(1, "a", "order-17").text()).isEqualTo("a");
              assertThat(cluster.append(2, "x".repeat(1_500_000), "")).isEqualTo(LabNode.FULL);
              for (int retry = 0; retry < 2; retry++) {
                assertThat(cluster.append(2, "x".repeat(1_500_000), "order-18"))
                    .as(design.name())
                    .isEqualTo(LabNode.FULL);
              }
              assertThat(cluster.append(2, "; b", "").text()).isEqualTo("a; b");
              cluster.tick(7_500);
              assertThat(cluster.append(2, "c", "").text()).isEqualTo("a; bc");
            });
  }

  /** Loads a design without the checker's limit of loop turns, which a long run would reach. */
  private OneThreadCluster start(Variant design, Map<String, byte[]> classes) throws Exception {
    String name = design.lesson().packageName() + "." + design.name();
    Class<?> main = OwnClass.load(classes, name);
    if (!design.lesson().hasStore()) {
      return OneThreadCluster.withIngress(
          (me, servers, outside) -> (Ingress) create(main, me, servers, outside));
    }
    Class<?> store = OwnClass.load(classes, name + "Store");
    Implementation.Constructor raft =
        (me, servers, saved, snapshot, outside) ->
            (RaftServer) create(main, me, servers, saved, snapshot, outside);
    return new OneThreadCluster(
        program, Implementation.of(raft).withStore(outside -> (Store) create(store, outside)));
  }

  private static Object create(Class<?> type, Object... arguments) {
    return assertDoesNotThrow(() -> OwnClass.construct(type, arguments));
  }

  @Test
  void probeThatBelongsToNoCallIsAnsweredOnlyForTheLeader() throws Exception {
    Set<Integer> answered = new TreeSet<>();
    OneThreadCluster cluster =
        OneThreadCluster.withIngress((me, servers, outside) -> new Prober(outside, answered));
    assertThat(answered).containsExactly(cluster.leader());
  }

  private record Prober(IngressOutside outside, Set<Integer> answered) implements Ingress {
    @Override
    public void tick() {
      for (int server = 0; server < 3; server++) {
        outside.send(new Attempt(-1, server, new Request(outside.newClient(), 1, "GET", "k", "")));
      }
    }

    @Override
    public void answered(Attempt attempt, String value) {
      answered.add(attempt.server());
    }

    @Override
    public void call(Call call) {}

    @Override
    public void refused(Attempt attempt, int leader) {}
  }
}
