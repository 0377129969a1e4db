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
import io.raftlessons.emptypage.ingress.check.SerialIngress;
import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.Variant;
import io.raftlessons.emptypage.run.Answer;
import io.raftlessons.emptypage.run.CallOptions;
import io.raftlessons.emptypage.run.HttpApi;
import io.raftlessons.emptypage.run.OneThreadCluster;
import io.raftlessons.emptypage.run.Program;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each right design of {@code store.txt} and {@code ingress.txt} in the nodes of kvstore,
 * because full points promise that the finale works.
 */
@Tag("slow")
@Tag("variants")
class StudentDesignsTest {
  private static final int UNTIL_EXPIRY = 7_500; // in ticks

  static List<Named<Callable<OneThreadCluster>>> rightDesigns() throws IOException {
    List<Named<Callable<OneThreadCluster>>> clusters = new ArrayList<>();
    for (RaftLesson lesson : List.of(RaftLesson.STORE, RaftLesson.INGRESS)) {
      List<Variant> designs =
          Variant.of(lesson).stream().filter(each -> each.failedStage() == 0).toList();
      Map<String, byte[]> classes = Variant.compile(designs);
      for (Variant design : designs) {
        clusters.add(Named.of(design.toString(), () -> start(design, classes)));
      }
    }
    clusters.add(Named.of("SerialIngress", () -> OneThreadCluster.withIngress(SerialIngress::new)));
    return clusters;
  }

  @ParameterizedTest
  @MethodSource("rightDesigns")
  void rightDesignExecutesEachConfirmedWriteOnce(Callable<OneThreadCluster> design)
      throws Exception {
    OneThreadCluster cluster = design.call();
    cluster.tick(200);
    ConfirmedWrites writes = new ConfirmedWrites(cluster);

    writes.appendAtEachServer();
    writes.appendWithOneKeyAtEachServer();
    writes.appendAtOnce();
    writes.appendAndLoseTheFirstAnswer();

    cluster.start(cluster.leader());
    cluster.tick(300);
    writes.appendAtEachServer();
    writes.appendWithOneKeyAtEachServer();

    for (String key : List.of("", "too-long", "too-long")) {
      assertThat(cluster.append(2, "x".repeat(1_500_000), key)).isEqualTo(LabNode.FULL);
    }
    writes.appendAtEachServer();

    cluster.tick(UNTIL_EXPIRY);
    writes.appendAtEachServer();
  }

  /** Appends a new word with each write, and compares each answer with the words so far. */
  private static final class ConfirmedWrites {
    private final OneThreadCluster cluster;
    private String value = "";
    private int words;

    ConfirmedWrites(OneThreadCluster cluster) {
      this.cluster = cluster;
    }

    /** Returns a word that the store gets in escaped form. */
    private String newWord() {
      return "w" + ++words + "; ";
    }

    private static Request append(String word) {
      return new Request(HttpApi.NO_CLIENT, 0, "APPEND", "k", word);
    }

    private String read(int server) {
      return cluster.request(server, "GET", "k", "").getNow(Answer.NO_OUTCOME).text();
    }

    void appendAtEachServer() {
      for (int server = 0; server < 3; server++) {
        String word = newWord();
        value += word;
        assertThat(cluster.append(server, word, "").text()).isEqualTo(value);
        assertThat(read(server)).isEqualTo(value);
      }
    }

    void appendWithOneKeyAtEachServer() {
      // After this call, the ingress of s1 has had more client ids than that of s0.
      Request other = new Request(HttpApi.NO_CLIENT, 0, "PUT", "other", "x");
      cluster.request(1, other, new CallOptions("other-" + words, OptionalInt.empty()));

      String word = newWord();
      value += word;
      for (int server = 0; server < 3; server++) {
        assertThat(cluster.append(server, word, "order-" + words).text()).isEqualTo(value);
      }
    }

    /** Gives each server several open calls, so that its ingress needs several sessions. */
    void appendAtOnce() {
      Map<String, CompletableFuture<Answer>> answers = new TreeMap<>();
      for (int call = 0; call < 9; call++) {
        String word = newWord();
        answers.put(word, new CompletableFuture<>());
        cluster.server(call % 3).submit(append(word), CallOptions.NONE, answers.get(word));
      }
      cluster.tick(200);

      String expected = value + String.join("", answers.keySet());
      value = read(0);
      assertThat(value.split(" ")).containsExactlyInAnyOrder(expected.split(" "));
      answers.forEach(
          (word, answer) -> assertThat(answer.getNow(Answer.NO_OUTCOME).text()).endsWith(word));
    }

    /** Accepts "unknown", because an ingress may wait longer than this call before it retries. */
    void appendAndLoseTheFirstAnswer() {
      String word = newWord();
      value += word;
      CallOptions loss = new CallOptions("", OptionalInt.of(1));
      Answer answer = cluster.request(0, append(word), loss).getNow(Answer.NO_OUTCOME);
      assertThat(answer).isIn(Answer.done(append(word), value), Answer.UNKNOWN);
      assertThat(read(1)).isEqualTo(value);
    }
  }

  /** Loads a design without the checker's limit of loop turns, which a long run would reach. */
  private static OneThreadCluster start(Variant design, Map<String, byte[]> classes)
      throws Exception {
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
        new Program(5, true),
        Implementation.of(raft).withStore(outside -> (Store) create(store, outside)));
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
