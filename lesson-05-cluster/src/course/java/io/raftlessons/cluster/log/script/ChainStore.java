package io.raftlessons.cluster.log.script;

import static io.raftlessons.cluster.log.script.PartitionServer.RAFT;

import com.google.protobuf.ByteString;
import io.raftlessons.cluster.log.Chain;
import io.raftlessons.cluster.log.Segment;
import io.raftlessons.course.trace.DescribedStep;
import io.raftlessons.course.trace.SegmentMessageText;
import io.raftlessons.runtime.Host;
import io.raftlessons.script.Actor;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Forward;
import io.raftlessons.wire.ForwardReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The Raft group that stores the chain, as a single participant. It answers requests, and tells the
 * other nodes about a new chain. The first line of each message is for the reader of the trace.
 */
final class ChainStore {
  /** The role in which a trace page shows this participant. */
  static final String ROLE = "RAFT";

  private static final String READ = "Read the chain";
  private static final String REFUSED = "Refused, the chain is ";

  private Chain chain = Chain.EMPTY;

  /** Returns the request for the current chain. */
  static Forward read(long request) {
    return Forward.newBuilder()
        .setRequestId(request)
        .setQuery(ByteString.copyFromUtf8(READ))
        .build();
  }

  /** Returns the request to replace the chain if it still has the expected version. */
  static Forward replace(long request, Chain expected, Chain next) {
    String text = "Replace the chain %s by %s\n%d\n%s";
    return Forward.newBuilder()
        .setRequestId(request)
        .setCommand(
            ByteString.copyFromUtf8(
                String.format(
                    Locale.ROOT,
                    text,
                    names(expected),
                    names(next),
                    expected.version(),
                    next.text())))
        .build();
  }

  /** Returns the chain in an answer or in a notice. */
  static Chain chain(ForwardReply reply) {
    return Chain.parse(reply.getResult().toStringUtf8().lines().skip(1).findFirst().orElseThrow());
  }

  /** Returns whether Raft refused to replace the chain. */
  static boolean isRefusal(ForwardReply reply) {
    return reply.getResult().toStringUtf8().startsWith(REFUSED);
  }

  /** Returns the names of a chain's segments. */
  static String names(Chain chain) {
    return chain.segments().isEmpty()
        ? "(empty)"
        : chain.segments().stream()
            .map(segment -> SegmentMessageText.name(segment.id()))
            .collect(Collectors.joining(" "));
  }

  void start(List<String> nodes, Host host, Actor observer) {
    host.transport()
        .handle(message -> host.loop("raft").execute(() -> answer(nodes, host, observer, message)));
    host.loop("raft").execute(() -> report(observer, "start", List.of(), List.of()));
  }

  private void answer(List<String> nodes, Host host, Actor observer, Envelope message) {
    Forward request = message.getForward();
    List<Envelope> sent = new ArrayList<>();
    List<String> done = new ArrayList<>();
    if (request.hasQuery()) {
      sent.add(reply(message.getFrom(), request.getRequestId(), current()));
    } else {
      List<String> lines = request.getCommand().toStringUtf8().lines().toList();
      if (Long.parseLong(lines.get(1)) == chain.version()) {
        chain = Chain.parse(lines.get(2));
        done.add("stores the chain " + inWords());
        sent.add(reply(message.getFrom(), request.getRequestId(), current()));
        nodes.stream()
            .filter(node -> !node.equals(message.getFrom()))
            .forEach(node -> sent.add(reply(node, 0, current())));
      } else {
        sent.add(reply(message.getFrom(), request.getRequestId(), REFUSED + names(chain)));
      }
    }
    report(observer, message, done, sent);
    sent.forEach(host.transport()::send);
  }

  private String current() {
    return "Chain " + names(chain) + "\n" + chain.text();
  }

  private static Envelope reply(String to, long request, String text) {
    return Envelope.newBuilder()
        .setFrom(RAFT)
        .setTo(to)
        .setForwardReply(
            ForwardReply.newBuilder()
                .setRequestId(request)
                .setResult(ByteString.copyFromUtf8(text)))
        .build();
  }

  /** Returns the segments with their first record and the nodes with a copy. */
  private String inWords() {
    return chain.segments().stream()
        .map(
            segment ->
                String.format(
                    Locale.ROOT,
                    "%s from %d on %s",
                    SegmentMessageText.name(segment.id()),
                    segment.base(),
                    String.join(" ", segment.disks().keySet())))
        .collect(Collectors.joining(", "));
  }

  private void report(Actor observer, Object input, List<String> done, List<Envelope> sent) {
    String segments =
        chain.segments().stream()
            .map(segment -> segment.base() + ":" + number(segment))
            .collect(Collectors.joining(" "));
    String state =
        String.format(
            Locale.ROOT,
            "role=%s currentTerm=%d votedFor=- leader=%s log=[%s] chain=%s",
            ROLE,
            chain.last().map(ChainStore::number).orElse(0L),
            chain.last().map(Segment::writer).orElse("-"),
            segments,
            inWords());
    observer.stepped(new DescribedStep(input, state, done, sent, Set.of()));
  }

  /** Returns the number of a segment, which the trace page shows in place of a term. */
  static long number(Segment segment) {
    return Long.parseLong(segment.id(), 16);
  }
}
