package io.raftlessons.cluster.log.sim;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.Chain;
import io.raftlessons.cluster.log.LogConfig;
import io.raftlessons.cluster.log.LogParts;
import io.raftlessons.cluster.log.LogServer;
import io.raftlessons.cluster.log.LogStep;
import io.raftlessons.cluster.log.OpeningDelay;
import io.raftlessons.cluster.log.PartitionLog;
import io.raftlessons.cluster.log.Segment;
import io.raftlessons.cluster.log.SegmentOpener.Replaced;
import io.raftlessons.cluster.log.wire.CopyChange;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.StateSearch;
import io.raftlessons.sim.Violation;
import io.raftlessons.wire.Records;
import io.raftlessons.wire.SegmentMessage;
import io.raftlessons.wire.TakeOver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The log of one partition on three nodes, after a sequence of choices. The nodes run the real
 * classes. Time stands still: nothing is repeated, no timer expires, and a node opens a segment
 * only if a choice says so.
 *
 * <p>Every write is on disk at once. This leaves out no state: a crash before the write is the same
 * as a message that never arrived, and a crash after it the same as an answer that was lost.
 *
 * <p>An answer arrives at once, unless its receiver has crashed. So a late answer is not tried, but
 * a request may arrive arbitrarily late.
 */
final class ExploredLog implements StateSearch.State<ExploredLog.Choice> {
  /** The kinds of choices. */
  enum Act {
    /** The oldest message from one node to another arrives. */
    DELIVER,
    /** Raft answers the oldest request of a node. */
    METADATA,
    /**
     * A node learns of the next change of the chain. After a restart, it first learns of all
     * earlier ones again.
     */
    LEARN,
    /** A node opens a segment. */
    OPEN,
    /** A node crashes and starts again. */
    CRASH,
    /** A node starts again with an empty disk. */
    WIPE
  }

  /**
   * One possible next event.
   *
   * @param which the position of the node; for a message, of the sender and the receiver
   */
  record Choice(Act act, int which) {}

  /** A message that has not arrived yet, with the id of its sender's disk. */
  private record Sent(SegmentMessage message, long disk) {}

  /** A request to Raft. Without a next chain it is a read. */
  private record Request(Chain expected, @Nullable Chain next) {}

  private static final List<String> IDS = List.of("n1", "n2", "n3");

  /** Each message has one record, and a segment is opened as soon as two nodes are ready. */
  private static final LogConfig CONFIG = new LogConfig(10, 1, 0, 1_024, 1 << 20, 2, 1);

  /** The time at which copies are asked to be sealed: long after they have heard their writer. */
  private static final long LONG_AFTER = 10;

  private static final List<Class<?>> CONSTANT =
      List.of(
          LogConfig.class,
          LogParts.class,
          Supplier.class,
          RandomGenerator.class,
          PartitionLog.Listener.class,
          LogServer.class);

  /** Shared by all states, because finding the fields of a class takes longer than reading them. */
  private static final StateText STATES = new StateText(CONSTANT);

  private final LogExploration.Scope scope;
  private final LogParts parts;
  private final List<Node> nodes = new ArrayList<>();
  private final Map<Integer, ArrayDeque<Sent>> links = new TreeMap<>();
  private final ArrayDeque<Runnable> answers = new ArrayDeque<>();
  private final Map<Long, ByteString> delivered = new TreeMap<>();
  private final ReachCounters reach = new ReachCounters();
  private Chain chain = Chain.EMPTY;

  /** All chains, oldest first. */
  private final List<Chain> chains = new ArrayList<>();

  private int openings;
  private int crashes;
  private int wipes;

  /** Prepares a log whose leader n1 has sent its records to the other nodes. */
  ExploredLog(LogExploration.Scope scope, LogParts parts) {
    this.scope = scope;
    this.parts = parts;
    for (int i = 0; i < IDS.size(); i++) {
      nodes.add(new Node(i));
    }
    nodes.forEach(Node::start);
    // All nodes read the chain, then the first one opens the log.
    for (List<Choice> next = choices(); !next.isEmpty(); next = choices()) {
      make(next.stream().filter(c -> c.act() != Act.DELIVER).findFirst().orElse(next.get(0)));
    }
    for (int i = 1; i <= scope.records(); i++) {
      ByteString record = ByteString.copyFromUtf8("r" + i);
      nodes.get(0).run(step -> nodes.get(0).log.append(record));
    }
    openings = scope.openings();
    crashes = scope.crashes();
    wipes = scope.wipes();
  }

  @Override
  public List<Choice> choices() {
    List<Choice> choices = new ArrayList<>();
    links.forEach(
        (link, messages) -> {
          if (!messages.isEmpty()) {
            choices.add(new Choice(Act.DELIVER, link));
          }
        });
    for (int i = 0; i < nodes.size(); i++) {
      if (!nodes.get(i).requests.isEmpty()) {
        choices.add(new Choice(Act.METADATA, i));
      }
      if (nodes.get(i).learnt < chains.size()) {
        choices.add(new Choice(Act.LEARN, i));
      }
      if (openings > 0 && !nodes.get(i).opens) {
        choices.add(new Choice(Act.OPEN, i));
      }
      if (crashes > 0) {
        choices.add(new Choice(Act.CRASH, i));
      }
      if (wipes > 0) {
        choices.add(new Choice(Act.WIPE, i));
      }
    }
    return choices;
  }

  @Override
  public void make(Choice choice) {
    applyChoice(choice);
    while (!answers.isEmpty()) {
      answers.removeFirst().run();
    }
    check();
  }

  private void applyChoice(Choice choice) {
    Node node = nodes.get(choice.which() % nodes.size());
    switch (choice.act()) {
      case DELIVER -> {
        Sent sent = requireNonNull(links.get(choice.which())).removeFirst();
        node.receive(choice.which() / nodes.size(), sent.disk(), sent.message());
      }
      case METADATA -> node.answer(node.requests.removeFirst());
      case LEARN -> {
        Chain next = chains.get(node.learnt++);
        node.run(step -> node.log.chainChanged(step, next));
      }
      case OPEN -> {
        openings--;
        node.opens = true;
        reach.count("opening");
        node.receive(
            node.index,
            node.diskId,
            SegmentMessage.newBuilder().setTakeOver(TakeOver.getDefaultInstance()).build());
      }
      case CRASH -> {
        crashes--;
        reach.count(node.log.leads() ? "leader crashed" : "other node crashed");
        node.start();
      }
      case WIPE -> {
        wipes--;
        reach.count("disk emptied");
        node.disk.clear();
        node.diskId += 10;
        node.start();
      }
    }
  }

  private void send(int from, int to, SegmentMessage message) {
    if (message.hasStored() || message.hasSealed() || message.hasRecords()) {
      long disk = nodes.get(from).diskId;
      answers.add(() -> nodes.get(to).receive(from, disk, message));
      return;
    }
    links
        .computeIfAbsent(from * nodes.size() + to, link -> new ArrayDeque<>())
        .add(new Sent(message, nodes.get(from).diskId));
  }

  private void replaced(Chain next) {
    reach.count("chain replaced");
    Segment last = next.last().orElseThrow();
    if (chain.last().filter(old -> old.base() > last.base()).isPresent()) {
      throw new Violation("ChainsGrow", chain + " became " + next);
    }
    chain = next;
    chains.add(next);
  }

  /** Checks that what clients know to be committed is in the log, and on enough disks. */
  private void check() {
    delivered.forEach(
        (lsn, record) -> {
          Segment segment = chain.segmentAt(lsn).orElseThrow();
          long copies =
              nodes.stream()
                  .filter(node -> segment.isOn(IDS.get(node.index), node.diskId))
                  .filter(node -> node.has(segment, lsn))
                  .count();
          if (copies < segment.copiesToCommit() - (scope.wipes() - wipes)) {
            throw new Violation(
                "EnoughCopies",
                String.format(Locale.ROOT, "record %d is on %d nodes of %s", lsn, copies, segment));
          }
        });
  }

  @Override
  public ReachCounters reach() {
    return reach;
  }

  @Override
  public String describe() {
    StringBuilder text = new StringBuilder(2_000);
    STATES.append(text, chain);
    STATES.append(text, links);
    STATES.append(text, delivered);
    text.append(openings).append(' ').append(crashes).append(' ').append(wipes);
    for (Node node : nodes) {
      text.append('\n').append(node.diskId).append(node.opens).append(node.learnt);
      STATES.append(text, node.requests);
      STATES.append(text, node.log);
      STATES.append(text, node.server);
    }
    return text.toString();
  }

  private final class Node implements PartitionLog.Listener {
    final int index;
    final List<CopyChange> disk = new ArrayList<>();
    final ArrayDeque<Request> requests = new ArrayDeque<>();
    long diskId;

    /** How many random numbers this node has drawn. They make the ids of its segments. */
    private int drawn;

    /** How many changes of the chain this node knows since its start. */
    int learnt;

    /** Whether this node has already opened a segment by choice. */
    boolean opens;

    LogServer server = parts.server().create(CONFIG);
    PartitionLog log = newLog();

    Node(int index) {
      this.index = index;
      diskId = index + 1;
    }

    private PartitionLog newLog() {
      return new PartitionLog(
          CONFIG,
          parts,
          0,
          IDS.get(index),
          diskId,
          () -> ++drawn + 1_000L * index,
          new OpeningDelay(CONFIG, () -> 0),
          server,
          () -> IDS,
          List::of,
          this,
          1,
          0);
    }

    void start() {
      requests.clear();
      learnt = 0;
      server = parts.server().create(CONFIG);
      disk.forEach(change -> server.load(change, 0));
      log = newLog();
      run(step -> {});
    }

    void run(Consumer<ExploredStep> input) {
      ExploredStep step = new ExploredStep(this);
      input.accept(step);
      log.endOfStep(step);
      while (!step.own.isEmpty()) {
        handle(step, index, diskId, step.own.removeFirst());
        log.endOfStep(step);
      }
    }

    void receive(int from, long disk, SegmentMessage message) {
      run(step -> handle(step, from, disk, message));
    }

    private void handle(ExploredStep step, int from, long disk, SegmentMessage message) {
      switch (message.getBodyCase()) {
        case STORE, READ_RECORDS -> server.onMessage(step, IDS.get(from), message);
        case SEAL -> {
          step.now = LONG_AFTER;
          server.onMessage(step, IDS.get(from), message);
          step.now = 0;
        }
        default -> log.onMessage(step, IDS.get(from), disk, message);
      }
    }

    void answer(Request request) {
      Chain next = request.next();
      if (next == null) {
        run(step -> log.onChain(step, chain));
        return;
      }
      boolean expected = chain.equals(request.expected());
      if (expected) {
        replaced(next);
      } else {
        reach.count("chain was replaced by another node");
      }
      Replaced answer = expected ? Replaced.YES : Replaced.NO;
      run(step -> log.onReplaced(step, next, answer));
    }

    boolean has(Segment segment, long lsn) {
      return server.copy(segment.id()).filter(copy -> copy.tail() > lsn).isPresent();
    }

    @Override
    public void committed(long first, List<ByteString> records) {
      for (int i = 0; i < records.size(); i++) {
        ByteString known = delivered.putIfAbsent(first + i, records.get(i));
        if (known != null && !known.equals(records.get(i))) {
          throw new Violation(
              "OneRecordPerLsn", (first + i) + " is " + known + " and " + records.get(i));
        }
        reach.count("record committed");
      }
    }
  }

  /** Everything that a node does at once: it also answers its own messages. */
  private final class ExploredStep implements LogStep {
    private final Node node;
    final ArrayDeque<SegmentMessage> own = new ArrayDeque<>();
    long now;

    ExploredStep(Node node) {
      this.node = node;
    }

    @Override
    public long now() {
      return now;
    }

    @Override
    public void send(String to, SegmentMessage message) {
      int receiver = IDS.indexOf(to);
      if (receiver == node.index) {
        own.add(message);
      } else {
        ExploredLog.this.send(node.index, receiver, message);
      }
    }

    @Override
    public void sendAfterSync(String to, SegmentMessage message) {
      send(to, message);
    }

    @Override
    public void write(CopyChange change) {
      node.disk.add(change);
      node.server.persisted(this, change);
    }

    @Override
    public void sendRecords(String to, SegmentMessage request) {
      Records records = StoredRecords.read(node.disk, request);
      send(to, request.toBuilder().setRecords(records).build());
    }

    @Override
    public void readChain(int partition) {
      node.requests.add(new Request(Chain.EMPTY, null));
    }

    @Override
    public void replaceChain(int partition, Chain expected, Chain next) {
      node.requests.add(new Request(expected, next));
    }
  }
}
