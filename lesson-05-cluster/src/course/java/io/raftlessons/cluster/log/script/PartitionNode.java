package io.raftlessons.cluster.log.script;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.Chain;
import io.raftlessons.cluster.log.LogConfig;
import io.raftlessons.cluster.log.LogParts;
import io.raftlessons.cluster.log.LogServer;
import io.raftlessons.cluster.log.LogStep;
import io.raftlessons.cluster.log.OpeningDelay;
import io.raftlessons.cluster.log.PartitionLog;
import io.raftlessons.cluster.log.ReadOutcome;
import io.raftlessons.cluster.log.SegmentOpener.Replaced;
import io.raftlessons.cluster.log.TestedLog;
import io.raftlessons.cluster.log.sim.StoredRecords;
import io.raftlessons.cluster.log.wire.Append;
import io.raftlessons.cluster.log.wire.CopyChange;
import io.raftlessons.core.CoreFixture;
import io.raftlessons.course.trace.DescribedStep;
import io.raftlessons.course.trace.SegmentMessageText;
import io.raftlessons.runtime.EventLoop;
import io.raftlessons.runtime.Host;
import io.raftlessons.script.Actor;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Forward;
import io.raftlessons.wire.ForwardReply;
import io.raftlessons.wire.Records;
import io.raftlessons.wire.SegmentMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Runs the real classes of one node from its start to its crash, and says what they do. Each input
 * is one step. A step ends when the node has also answered the messages that it sends to itself.
 */
final class PartitionNode implements PartitionLog.Listener {
  private static final LogConfig CONFIG = LogConfig.defaults();

  /** How long a request to Raft may take. */
  private static final long RAFT_TIMEOUT = 1_000 * CoreFixture.MS;

  /** A request to Raft that has no answer yet. It reads the chain if {@code next} is empty. */
  private record Request(long since, Chain next) {
    boolean reads() {
      return next.version() == 0;
    }
  }

  private final String id;
  private final long diskId;
  private final List<CopyChange> disk;
  private final SharedLog shared;
  private final EventLoop loop;
  private final EventLoop io;
  private final Consumer<Envelope> network;
  private final Actor observer;
  private final LogServer copies = TestedLog.PARTS.server().create(CONFIG);
  private final PartitionLog log;
  private final ObservedWatch watch;

  /** The ids of all segments that this node has had a copy of, oldest first. */
  private final Set<String> segments = new TreeSet<>();

  /** The records that this node has applied since its start. */
  private final List<String> applied = new ArrayList<>();

  /** The records of this node's clients that are not committed yet, by LSN. */
  private final Map<Long, String> calls = new TreeMap<>();

  private final Map<Long, Request> requests = new TreeMap<>();
  private long lastRequest;

  /** What the running step has done. */
  private List<String> done = new ArrayList<>();

  /** The number of steps that have changed or sent something. */
  private long steps;

  private String lastState = "";
  private long persisted;

  /** Whether the last step has left an attempt to open a segment unfinished. */
  private boolean opening;

  /** The number of writes that are not on disk yet. */
  private int writing;

  /**
   * Starts a node.
   *
   * @param nodes all nodes, which vote in the cluster
   * @param disk the changes that are on its disk; the node adds to them
   */
  PartitionNode(
      String id,
      List<String> nodes,
      List<CopyChange> disk,
      SharedLog shared,
      Host host,
      Actor observer) {
    this.id = id;
    this.diskId = nodes.indexOf(id) + 1L;
    this.disk = disk;
    this.shared = shared;
    this.observer = observer;
    loop = host.loop("raft");
    io = host.loop("io");
    network = host.transport()::send;
    for (CopyChange change : disk) {
      copies.load(change, loop.now());
      noteOnDisk(change);
    }
    OpeningDelay delay = new OpeningDelay(CONFIG, () -> 0);
    LogParts parts = TestedLog.PARTS;
    ObservedWatch observed = new ObservedWatch(parts.watch().create(delay, loop.now()));
    watch = observed;
    log =
        new PartitionLog(
            CONFIG,
            new LogParts(parts.server(), (sameDelay, now) -> observed, parts.opener()),
            0,
            id,
            diskId,
            this::nextSegment,
            delay,
            copies,
            () -> nodes,
            List::of,
            this,
            1,
            loop.now());
    host.transport().handle(message -> loop.execute(() -> run(message, s -> receive(s, message))));
    loop.execute(() -> run("start", step -> {}));
    tick();
  }

  private long nextSegment() {
    long number = shared.nextSegment();
    done.add("opens seg" + number);
    return number;
  }

  private void tick() {
    loop.schedule(
        CoreFixture.MS,
        () -> {
          run("time", this::repeatRequests);
          tick();
        });
  }

  /** Returns when this node opens a segment; empty if it leads or already opens one. */
  OptionalLong timer() {
    return log.leads() || opening ? OptionalLong.empty() : watch.expiresAt(loop.now());
  }

  /** Returns the number of steps that have changed or sent something. */
  long steps() {
    return steps;
  }

  /**
   * Returns whether this node waits for an answer of Raft. It repeats its request after a second.
   */
  boolean asksRaft() {
    return !requests.isEmpty();
  }

  /** Appends a record for a client, who is told when it is applied. */
  void append(String record) {
    call(
        step -> {
          OptionalLong lsn = log.append(ByteString.copyFromUtf8(record));
          if (lsn.isPresent()) {
            calls.put(lsn.getAsLong(), record);
          } else {
            done.add("tells the client of " + record + ": NotLeader");
          }
        });
  }

  /** Reads the applied records for a client. */
  void read(String reader) {
    String tells = "tells the reader " + reader + ": ";
    ReadOutcome outcome =
        new ReadOutcome() {
          @Override
          public void readyAt(long lsn) {
            done.add(tells + "[" + String.join(" ", applied) + "]");
          }

          @Override
          public void notLeader() {
            done.add(tells + "NotLeader");
          }
        };
    call(step -> log.readIndex(step, 0, outcome));
  }

  /** Hands the leadership over if this node has it. */
  void transfer(String to) {
    call(
        step -> {
          if (log.leads()) {
            log.handOver(step, to);
          } else {
            done.add("tells the operator who wants to transfer to " + to + ": NotLeader");
          }
        });
  }

  private void call(Consumer<Step> call) {
    loop.execute(() -> run("call", call));
  }

  private void run(Object input, Consumer<Step> action) {
    Step step = new Step();
    action.accept(step);
    log.endOfStep(step);
    while (!step.own.isEmpty()) {
      handle(step, id, diskId, step.own.removeFirst());
      log.endOfStep(step);
    }
    report(input, step);
    step.sent.forEach(network);
    if (!step.changes.isEmpty() || !step.afterSync.isEmpty()) {
      writing++;
      io.execute(
          () -> {
            disk.addAll(step.changes);
            loop.execute(() -> run("synced", next -> synced(next, step)));
          });
    }
  }

  private void synced(Step next, Step written) {
    writing--;
    for (CopyChange change : written.changes) {
      copies.persisted(next, change);
      noteOnDisk(change);
    }
    written.afterSync.forEach(message -> next.send(message.getTo(), message.getSegmentMessage()));
  }

  private void noteOnDisk(CopyChange change) {
    segments.add(change.getSegment());
    Append append = change.getAppend();
    if (append.getRecordsCount() > 0) {
      persisted = Math.max(persisted, append.getFirst() + append.getRecordsCount() - 1);
    }
  }

  private void report(Object input, Step step) {
    if (opening && log.openingSince().isEmpty() && !log.leads()) {
      done.add("gives up");
    }
    opening = log.openingSince().isPresent();
    String state = NodeWords.state(log, copies, segments, applied.size(), persisted);
    if (input instanceof Envelope
        || !state.equals(lastState)
        || !done.isEmpty()
        || !step.sent.isEmpty()) {
      steps++;
      lastState = state;
      List<Envelope> created = new ArrayList<>(step.sent);
      created.addAll(step.afterSync);
      Set<String> rules = StepRules.of(created, step.changes, done, log.leads());
      observer.stepped(new DescribedStep(input, state, List.copyOf(done), created, rules));
      done = new ArrayList<>();
    }
  }

  private void receive(Step step, Envelope message) {
    if (message.hasForwardReply()) {
      answered(step, message.getForwardReply());
    } else {
      handle(step, message.getFrom(), message.getStorage(), message.getSegmentMessage());
    }
  }

  private void handle(Step step, String from, long disk, SegmentMessage message) {
    switch (message.getBodyCase()) {
      case STORE, SEAL, READ_RECORDS -> {
        if (log.accepts(from, message)) {
          copies.onMessage(step, from, message);
          if (!message.hasReadRecords() && !from.equals(id)) {
            log.heard(step, from, message);
          }
        }
      }
      default -> log.onMessage(step, from, disk, message);
    }
  }

  private void answered(Step step, ForwardReply reply) {
    if (reply.getRequestId() == 0) {
      log.chainChanged(step, ChainStore.chain(reply));
      return;
    }
    Request request = requests.remove(reply.getRequestId());
    if (request == null) {
      return;
    }
    if (request.reads()) {
      log.onChain(step, ChainStore.chain(reply));
    } else {
      Replaced answer = ChainStore.isRefusal(reply) ? Replaced.NO : Replaced.YES;
      log.onReplaced(step, request.next(), answer);
    }
  }

  private void repeatRequests(Step step) {
    List<Request> late = new ArrayList<>();
    requests.values().removeIf(r -> loop.now() - r.since() >= RAFT_TIMEOUT && late.add(r));
    for (Request request : late) {
      if (request.reads()) {
        step.readChain(0);
      } else {
        log.onReplaced(step, request.next(), Replaced.UNKNOWN);
      }
    }
  }

  @Override
  public void committed(long first, List<ByteString> records) {
    shared.applied(id, first, records);
    List<String> texts = records.stream().map(ByteString::toStringUtf8).toList();
    applied.addAll(texts);
    done.add("applies " + String.join(" ", texts));
    for (long lsn = first; lsn < first + records.size(); lsn++) {
      String record = calls.remove(lsn);
      if (record != null) {
        done.add("tells the client of " + record + ": applied at " + lsn);
      }
    }
  }

  @Override
  public void leads(Chain chain) {
    chain
        .last()
        .ifPresent(
            last ->
                done.add(
                    String.format(
                        Locale.ROOT,
                        "leads with %s from record %d",
                        SegmentMessageText.name(last.id()),
                        last.base())));
  }

  @Override
  public void deposed() {
    done.add("no longer leads");
    calls.values().forEach(r -> done.add("tells the client of " + r + ": LeadershipLost"));
    calls.clear();
  }

  /** One input, with the messages and writes that result from it. */
  private final class Step implements LogStep {
    final ArrayDeque<SegmentMessage> own = new ArrayDeque<>();
    final List<Envelope> sent = new ArrayList<>();
    final List<CopyChange> changes = new ArrayList<>();

    /** The messages that leave when all changes are on disk. */
    final List<Envelope> afterSync = new ArrayList<>();

    @Override
    public long now() {
      return loop.now();
    }

    private Envelope envelope(String to, SegmentMessage message) {
      return Envelope.newBuilder()
          .setFrom(id)
          .setTo(to)
          .setStorage(diskId)
          .setSegmentMessage(message)
          .build();
    }

    @Override
    public void send(String to, SegmentMessage message) {
      if (to.equals(id)) {
        own.add(message);
      } else {
        sent.add(envelope(to, message));
      }
    }

    @Override
    public void sendAfterSync(String to, SegmentMessage message) {
      if (changes.isEmpty() && writing == 0) {
        send(to, message);
      } else {
        afterSync.add(envelope(to, message));
      }
    }

    @Override
    public void write(CopyChange change) {
      segments.add(change.getSegment());
      CopyChange last = changes.isEmpty() ? change : changes.get(changes.size() - 1);
      if (change.hasAppend() && last.hasBegin()) {
        done.remove(done.size() - 1); // the first record also says where the copy begins
      }
      changes.add(change);
      done.add(NodeWords.write(change, copies));
    }

    @Override
    public void sendRecords(String to, SegmentMessage request) {
      Records records = StoredRecords.read(disk, request);
      send(to, request.toBuilder().setRecords(records).build());
    }

    @Override
    public void readChain(int partition) {
      requests.values().removeIf(Request::reads); // only the newest answer counts
      ask(ChainStore.read(++lastRequest), Chain.EMPTY);
    }

    @Override
    public void replaceChain(int partition, Chain expected, Chain next) {
      ask(ChainStore.replace(++lastRequest, expected, next), next);
    }

    private void ask(Forward request, Chain next) {
      requests.put(request.getRequestId(), new Request(now(), next));
      sent.add(
          Envelope.newBuilder()
              .setFrom(id)
              .setTo(PartitionServer.RAFT)
              .setForward(request)
              .build());
    }
  }
}
