package io.raftlessons.cluster.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.raftlessons.cluster.config.ClusterIdentity;
import io.raftlessons.cluster.config.StopLimits;
import io.raftlessons.cluster.http.AdminJson;
import io.raftlessons.cluster.http.HttpSecurity;
import io.raftlessons.cluster.http.LocalHttp;
import io.raftlessons.cluster.operator.NodeCalls;
import io.raftlessons.cluster.operator.wire.Answer;
import io.raftlessons.cluster.operator.wire.NotLeader;
import io.raftlessons.cluster.operator.wire.Question;
import io.raftlessons.cluster.operator.wire.SnapshotPiece;
import io.raftlessons.cluster.operator.wire.SnapshotTaken;
import io.raftlessons.snapshots.MetaJson;
import io.raftlessons.wire.SnapshotMeta;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** ChangeCommandsTest tests the requests that change the members. */
@Tag("slow")
@Tag("release")
class MemberAdminTest {
  private static final StopLimits LIMITS = new StopLimits(Duration.ofSeconds(1));

  private final FakeNode node = new FakeNode();
  private final Snapshots calls = new Snapshots();
  private final NodeMetrics metrics = new NodeMetrics(node);
  private AdminServer admin;

  /** Nodes that send a snapshot without an end. */
  private static final class Snapshots extends NodeCalls {
    Snapshots() {
      super(Optional.empty());
    }

    /** The number of pieces after which the connection breaks. */
    volatile long pieces = Long.MAX_VALUE;

    /** Why a snapshot was not uploaded; "" if it was. */
    volatile String uploadFailure = "";

    volatile Duration limit = Duration.ZERO;
    final List<Message> requests = new CopyOnWriteArrayList<>();

    @Override
    @SuppressWarnings("unchecked")
    public <Q extends Message, A extends Message> Iterator<A> call(
        String address, MethodDescriptor<Q, A> method, Q request, Duration limit) {
      this.limit = limit;
      requests.add(request);
      if (Set.of("Members", "RemoveServer").contains(method.getBareMethodName())) {
        return (Iterator<A>)
            List.of(Answer.newBuilder().setNotLeader(NotLeader.getDefaultInstance()).build())
                .iterator();
      }
      if ("TakeSnapshot".equals(method.getBareMethodName())) {
        SnapshotTaken taken =
            SnapshotTaken.newBuilder().setId("1-1-1").setNotArchived(uploadFailure).build();
        return (Iterator<A>)
            List.of(Answer.newBuilder().setSnapshotTaken(taken).build()).iterator();
      }
      ByteString meta = ByteString.copyFrom(MetaJson.encode(SnapshotMeta.getDefaultInstance()));
      byte[] data = new byte[64 << 10];
      new Random(1).nextBytes(data); // Zeros would hardly need space in a backup.
      SnapshotPiece piece = SnapshotPiece.newBuilder().setData(ByteString.copyFrom(data)).build();
      return (Iterator<A>)
          Stream.concat(
                  Stream.of(SnapshotPiece.newBuilder().setMeta(meta).build()),
                  Stream.iterate(1L, number -> number + 1)
                      .map(this::requireConnection)
                      .map(n -> piece))
              .iterator();
    }

    private long requireConnection(long piece) {
      if (piece > pieces) {
        throw Status.UNAVAILABLE.withDescription("gone").asRuntimeException();
      }
      return piece;
    }
  }

  @BeforeEach
  void start() {
    admin =
        AdminServer.start(
            "127.0.0.1",
            0,
            HttpSecurity.NONE,
            node,
            metrics,
            new MemberAdmin(new ClusterIdentity("test", 7, true, 1), node, calls, LIMITS));
  }

  /** A slow upload to S3 would use up the time of the backup, and share the link with it. */
  @Test
  void backupWaitsForNoUploadAndHasNoLimitOnItsDuration() throws Exception {
    post("/backup").body().close();
    assertThat(calls.requests.get(0))
        .isEqualTo(Question.newBuilder().setCluster(7).setWithoutUpload(true).build());
    assertThat(calls.limit).isGreaterThan(Duration.ofDays(1));
  }

  @Test
  void snapshotWaitsForItsUploadHoweverLongThatTakes() throws Exception {
    post("/snapshots").body().close();
    assertThat(calls.requests)
        .containsExactly(Question.newBuilder().setCluster(7).setManual(true).build());
    assertThat(calls.limit).isGreaterThan(Duration.ofDays(1));
  }

  @Test
  void snapshotThatWasNotUploadedIsAnErrorWithAProblem() throws Exception {
    calls.uploadFailure = "the store is down";
    HttpResponse<InputStream> answer = post("/snapshots");
    assertThat(answer.statusCode()).isEqualTo(409);
    assertThat(AdminJson.MAPPER.readTree(answer.body()).path("problem").asString())
        .contains("snapshot 1-1-1", "the store is down");
  }

  @AfterEach
  void stop() {
    admin.close();
    metrics.close();
  }

  private HttpResponse<InputStream> post(String path, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        LocalHttp.request(admin.port(), path, headers).POST(BodyPublishers.noBody());
    return LocalHttp.http11Client().send(request.build(), BodyHandlers.ofInputStream());
  }

  private int status(String path, String... headers) throws IOException, InterruptedException {
    HttpResponse<InputStream> response = post(path, headers);
    response.body().close();
    return response.statusCode();
  }

  /** A node handles only a few of these requests at once. */
  @Test
  void backupEndsWhenItsClientDisconnects() {
    for (int client = 1; client <= 9; client++) {
      await().atMost(Duration.ofSeconds(10)).until(() -> status("/backup") == 200);
    }
  }

  /** Otherwise, 'curl' would report success. */
  @Test
  void connectionBreaksIfTheSnapshotIsIncomplete() throws Exception {
    calls.pieces = 100;
    InputStream body = post("/backup").body();
    assertThatThrownBy(body::readAllBytes).isInstanceOf(IOException.class);
  }

  /** A page can make a browser resolve the page's own host name to the address of a node. */
  @ParameterizedTest
  @ValueSource(strings = {"/backup", "/snapshots", "/members/node-2/remove"})
  void requestOfAWebPageIsRefused(String path) throws Exception {
    assertThat(status(path, "origin", "http://page.example")).isEqualTo(403);
  }

  /** Otherwise, the node would make the change long after the user has given up. */
  @Test
  @Timeout(15)
  void nodeLooksOnlyBrieflyForALeader() throws Exception {
    assertThat(status("/members/node-2/remove?seconds=600")).isEqualTo(503);
  }

  /** A page of another site can send GET requests. */
  @Test
  @Timeout(15)
  void readsLeaveRoomForChanges() throws Exception {
    URI uri =
        URI.create(
            String.format(Locale.ROOT, "http://127.0.0.1:%d/members?seconds=600", admin.port()));
    HttpClient client = HttpClient.newHttpClient();
    List<CompletableFuture<HttpResponse<String>>> reads =
        Stream.generate(
                () ->
                    client.sendAsync(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString()))
            .limit(7)
            .toList();
    CompletableFuture.anyOf(reads.toArray(CompletableFuture[]::new)).join(); // all slots are taken
    assertThat(status("/snapshots")).isEqualTo(200);
    assertThat(reads).allSatisfy(read -> assertThat(read.join().statusCode()).isEqualTo(503));
  }

  @Test
  void nodeWithoutMembersSendsClientsToOtherNodes() throws Exception {
    node.members = List.of();
    assertThat(status("/snapshots")).isEqualTo(421);
  }

  @Test
  void wrongParametersAreErrorsOfTheClient() throws Exception {
    assertThat(status("/members/node-2/remove?seconds=soon")).isEqualTo(400);
    assertThat(status("/members/node-2/remove?force=no")).isEqualTo(400);
    assertThat(status("/members/node-2/promote")).isEqualTo(400);
  }
}
