package io.raftlessons.runtime;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Frame;
import io.raftlessons.wire.FrameAck;
import io.raftlessons.wire.PeerGrpc;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The receiving half of a {@link GrpcTransport}: the streams that other servers opened. Everything
 * runs on the receiving thread.
 *
 * <p>Accepts a stream only if the sender belongs to this cluster and intended to reach this server.
 * The sender need not be in this server's configuration, because a server that was just added may
 * know that first.
 *
 * <p>Refuses a process with the id of a peer if another process answers at the peer's address. If
 * no process answers there, refuses it if it advertises another address. Such a process probably
 * runs on a copy of the peer's disk. Such a process would not receive any answer, because answers
 * go to the peer's address.
 */
final class PeerService implements ServerCallHandler<Frame, FrameAck> {
  private static final Logger LOG = LoggerFactory.getLogger(PeerService.class);

  /**
   * The largest number of open streams. The limit protects against unknown clients. A cluster needs
   * far fewer streams.
   */
  private static final int MAX_STREAMS = 256;

  /** A copy that has not tried to connect for this time is no longer reported. */
  private static final long COPY_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final GrpcOptions options;
  private final Consumer<Envelope> receiver;
  private final BiConsumer<String, String> learned;
  private final long process;
  private final Function<String, Optional<PeerProcess>> peers;

  /**
   * The last refused copy of each peer. Only ids of peers are recorded, so the map stays bounded.
   */
  private final Map<String, Copy> copies = new ConcurrentSkipListMap<>();

  /** The open streams, by lane and sender. */
  private final Map<String, Stream> streams = new TreeMap<>();

  private VersionLimit versionLimit = VersionLimit.NONE;

  private final AtomicLong refused = new AtomicLong();
  private final AtomicLong misdirected = new AtomicLong();
  private final RareEvent misdirection = new RareEvent();
  private final RareEvent otherLimit = new RareEvent();
  private final RareEvent impostors = new RareEvent();

  /**
   * A second process with the id of a peer.
   *
   * @param address the address that it advertised
   * @param refusedAt when it was last refused, in nanoseconds of {@link System#nanoTime}
   */
  private record Copy(String address, long refusedAt) {
    boolean isRecent() {
      return System.nanoTime() - refusedAt < COPY_NANOS;
    }
  }

  /**
   * The process that answers at the address of a peer.
   *
   * @param number its number, see {@link StreamHeader}; 0 if no process answers, or if it has an
   *     earlier version
   * @param latest the number of the process that answered last, even if it only refused a stream; 0
   *     if none has
   */
  record PeerProcess(Address address, long number, long latest) {}

  /**
   * @param process the number of this process
   * @param receiver receives each message, on the receiving thread
   * @param learned receives the id and the advertised address of each server that opens a stream
   * @param peers returns which process answers at the address of a peer; empty if the address is
   *     unknown
   */
  PeerService(
      GrpcOptions options,
      long process,
      Consumer<Envelope> receiver,
      BiConsumer<String, String> learned,
      Function<String, Optional<PeerProcess>> peers) {
    this.options = options;
    this.process = process;
    this.receiver = receiver;
    this.learned = learned;
    this.peers = peers;
  }

  ServerServiceDefinition definition() {
    return ServerServiceDefinition.builder(PeerGrpc.SERVICE_NAME)
        .addMethod(PeerGrpc.getStreamMethod(), this)
        .build();
  }

  void start(NettyThread thread) {
    long interval = options.aliveInterval().toNanos();
    var unused =
        thread
            .executor()
            .scheduleAtFixedRate(this::sayAlive, interval, interval, TimeUnit.NANOSECONDS);
  }

  /** Refuses streams of earlier versions, and closes those that are open. */
  void limitVersions(VersionLimit limit) {
    versionLimit = limit;
    for (Stream stream : new ArrayList<>(streams.values())) {
      String why = limit.objection(stream.version);
      if (why != null) {
        streams.remove(stream.key, stream);
        stream.call.close(Status.FAILED_PRECONDITION.withDescription(why), new Metadata());
      }
    }
  }

  /** Returns the number of refused streams. */
  long refused() {
    return refused.get();
  }

  /** Returns the advertised addresses of recently refused copies, by peer. */
  SortedMap<String, String> copies() {
    SortedMap<String, String> recent = new TreeMap<>();
    copies.forEach(
        (id, copy) -> {
          if (copy.isRecent()) {
            recent.put(id, copy.address());
          }
        });
    return recent;
  }

  /**
   * Returns the number of envelopes that named another sender, receiver or cluster than their
   * stream.
   */
  long misdirected() {
    return misdirected.get();
  }

  @Override
  public ServerCall.Listener<Frame> startCall(ServerCall<Frame, FrameAck> call, Metadata headers) {
    StreamHeader hello;
    long limitOfSender;
    long version;
    try {
      hello = StreamHeader.from(headers);
      limitOfSender = StreamHeader.maxMessageBytes(headers);
      version = StreamHeader.contentVersion(headers);
    } catch (IllegalArgumentException e) {
      return refuse(call, Status.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
    }
    String impostor = PeerTls.objection(options.tls(), call.getAttributes(), hello.from());
    if (impostor != null) {
      return refuseImpostor(call, hello, impostor);
    }
    String objection = objection(hello);
    if (objection == null) {
      objection = versionLimit.objection(version);
    }
    if (objection != null) {
      return refuse(call, Status.FAILED_PRECONDITION, objection);
    }
    String from = hello.from();
    Optional<PeerProcess> peer = peers.apply(from).filter(known -> !mayBe(known, hello));
    if (peer.isPresent()) {
      return refuseCopy(call, hello, peer.get());
    }
    String key = hello.lane().text() + ' ' + from;
    if (streams.size() >= MAX_STREAMS && !streams.containsKey(key)) {
      return refuse(call, Status.RESOURCE_EXHAUSTED, "too many streams");
    }
    Stream stream = new Stream(key, from, version, call);
    Stream old = streams.put(key, stream);
    if (old != null) {
      old.call.close(
          Status.ABORTED.withDescription("a newer stream of " + from + " took its place"),
          new Metadata());
    }
    if (limitOfSender > options.maxMessageBytes() && otherLimit.isDue()) {
      LOG.warn(
          "{} sends messages of up to {} bytes, and {} accepts {}: larger ones are lost. Set"
              + " GrpcOptions.maxMessageBytes to the same value on all servers",
          from,
          limitOfSender,
          options.localId(),
          options.maxMessageBytes());
    }
    learned.accept(from, hello.address());
    call.sendHeaders(StreamHeader.answer(process));
    call.sendMessage(FrameAck.getDefaultInstance());
    call.request(2);
    return stream;
  }

  private ServerCall.Listener<Frame> refuseImpostor(
      ServerCall<Frame, FrameAck> call, StreamHeader hello, String why) {
    if (impostors.isDue()) {
      LOG.warn(
          "{} refuses a server at {} that says it is {}: {}",
          options.localId(),
          hello.address(),
          hello.from(),
          why);
    }
    return refuse(call, Status.FAILED_PRECONDITION, why);
  }

  private @Nullable String objection(StreamHeader hello) {
    if (hello.cluster() != options.clusterFingerprint()) {
      return "server "
          + options.localId()
          + " belongs to another cluster: "
          + Long.toHexString(options.clusterFingerprint())
          + ", not "
          + Long.toHexString(hello.cluster());
    }
    if (!hello.to().equals(options.localId())) {
      return "this is server " + options.localId() + ", not " + hello.to();
    }
    if (hello.from().equals(options.localId())) {
      return "the id " + hello.from() + " already belongs to the server that was called";
    }
    return null;
  }

  /** Returns whether the process that opens a stream can be the peer itself. */
  private static boolean mayBe(PeerProcess peer, StreamHeader hello) {
    boolean earlierVersion = hello.process() == 0;
    return earlierVersion
        || (peer.number() == 0
            ? peer.latest() == hello.process()
                || peer.address().equals(Address.parse(hello.address()))
            : peer.number() == hello.process());
  }

  private ServerCall.Listener<Frame> refuseCopy(
      ServerCall<Frame, FrameAck> call, StreamHeader hello, PeerProcess original) {
    String from = hello.from();
    if (original.number() == 0) {
      // The sender may be the peer itself if it advertises another name of the same address. If
      // both servers do so, each refuses the other until it knows which process is at the address.
      // So the refusal must contain the number of this process.
      return refuse(
          call,
          StreamHeader.answer(process),
          Status.UNAVAILABLE,
          "server "
              + from
              + " is expected at "
              + original.address()
              + ", and was not reached there");
    }
    Copy before = copies.put(from, new Copy(hello.address(), System.nanoTime()));
    if (before == null || !before.isRecent() || !before.address().equals(hello.address())) {
      LOG.warn(
          "{} refuses a second server {} that says it listens at {}: {} answers at {}."
              + " The second one probably runs on a copy of its disk: stop it",
          options.localId(),
          from,
          hello.address(),
          from,
          original.address());
    }
    return refuse(
        call,
        Status.FAILED_PRECONDITION,
        "server "
            + from
            + " answers at "
            + original.address()
            + ", and this is another process with its id. If it runs on a copy of the disk of "
            + from
            + ", stop it");
  }

  private ServerCall.Listener<Frame> refuse(
      ServerCall<Frame, FrameAck> call, Status status, String why) {
    return refuse(call, new Metadata(), status, why);
  }

  private ServerCall.Listener<Frame> refuse(
      ServerCall<Frame, FrameAck> call, Metadata trailers, Status status, String why) {
    refused.incrementAndGet();
    LOG.debug("{} refused a stream: {}", options.localId(), why);
    call.close(status.withDescription(why), trailers);
    return new ServerCall.Listener<>() {};
  }

  private void sayAlive() {
    for (Stream stream : new ArrayList<>(streams.values())) {
      if (stream.call.isReady()) {
        stream.call.sendMessage(FrameAck.getDefaultInstance());
      }
    }
  }

  private final class Stream extends ServerCall.Listener<Frame> {
    private final String key;
    private final String from;
    private final long version;
    private final ServerCall<Frame, FrameAck> call;

    Stream(String key, String from, long version, ServerCall<Frame, FrameAck> call) {
      this.key = key;
      this.from = from;
      this.version = version;
      this.call = call;
    }

    @Override
    public void onMessage(Frame frame) {
      if (streams.get(key) != this) {
        return;
      }
      for (Envelope envelope : frame.getEnvelopesList()) {
        if (envelope.getFrom().equals(from)
            && envelope.getTo().equals(options.localId())
            && envelope.getCluster() == options.clusterFingerprint()) {
          receiver.accept(envelope);
        } else {
          misdirected.incrementAndGet();
          warn(envelope);
        }
      }
      call.request(1);
    }

    private void warn(Envelope envelope) {
      if (misdirection.isDue()) {
        LOG.warn(
            "{} drops messages from {}: they say cluster {}, from {}, to {}; its connection says"
                + " cluster {}, from {}, to {}. Give the RaftConfig of {} the same cluster and"
                + " localId as its GrpcOptions",
            options.localId(),
            from,
            envelope.getCluster(),
            envelope.getFrom(),
            envelope.getTo(),
            options.clusterFingerprint(),
            from,
            options.localId(),
            from);
      }
    }

    @Override
    public void onHalfClose() {
      if (streams.remove(key, this)) {
        call.close(Status.OK, new Metadata());
      }
    }

    @Override
    public void onCancel() {
      streams.remove(key, this);
    }

    @Override
    public void onComplete() {
      streams.remove(key, this);
    }
  }
}
