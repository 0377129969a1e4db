package io.raftlessons.book;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.emptypage.RaftServer.RequestVoteReply;
import io.raftlessons.emptypage.check.Implementation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The book's ticket shop: six servers and the messages between them. Nothing happens unless a test
 * makes it happen, so a server is down or cut off for as long as the test leaves it out.
 *
 * <p>A chapter's test extends this class, and can then name the servers as the chapter does.
 */
abstract class Shop {
  /** A message on its way: a {@code Message}, an {@code InstallSnapshot} or a {@code Probe}. */
  record Packet(ShopServer from, ShopServer to, Object message) {}

  private final List<Packet> network = new ArrayList<>();

  final ShopServer s0 = new ShopServer(0, this);
  final ShopServer s1 = new ShopServer(1, this);
  final ShopServer s2 = new ShopServer(2, this);
  final ShopServer s3 = new ShopServer(3, this);
  final ShopServer s4 = new ShopServer(4, this);
  final ShopServer s5 = new ShopServer(5, this);
  private final List<ShopServer> servers = List.of(s0, s1, s2, s3, s4, s5);

  /** Starts all servers with empty disks. Only the first {@code voters} of them form the group. */
  void start(int voters, Implementation raft) {
    loseAll();
    Set<Integer> firstVoters = IntStream.range(0, voters).boxed().collect(toSet());
    servers.forEach(server -> server.startEmpty(firstVoters, raft));
  }

  /** Starts a group in which s0 leads term 1, and all have applied 1:1, a command or the no-op. */
  void openSale(int voters, Implementation raft) {
    start(voters, raft);
    s0.timeOut();
    talk(packet -> true);
    if (s0.log().isEmpty()) {
      s0.propose("open the sale");
      talk(packet -> true);
    }
    s0.heartbeat();
    talk(packet -> true);
  }

  void send(ShopServer from, int to, Object message) {
    network.add(new Packet(from, servers.get(to), message));
  }

  /** Loses all messages that are on their way. */
  void loseAll() {
    network.clear();
  }

  /** Takes the messages of one link out of the network, so that the test can deliver them late. */
  List<Packet> delay(ShopServer from, ShopServer to) {
    List<Packet> packets =
        network.stream().filter(packet -> packet.from() == from && packet.to() == to).toList();
    assertThat(packets).as("messages from %s to %s", from, to).isNotEmpty();
    network.removeAll(packets);
    return packets;
  }

  /** Delivers delayed messages, and returns them. */
  List<Object> deliver(List<Packet> packets) {
    packets.forEach(packet -> packet.to().receive(packet.from(), packet.message()));
    return packets.stream().map(Packet::message).toList();
  }

  /** Delivers the messages of one link, and returns them. Replies stay on their way. */
  List<Object> deliver(ShopServer from, ShopServer to) {
    return deliver(delay(from, to));
  }

  /** Delivers the requests of one link and then their replies, and returns the replies. */
  List<Object> roundTrip(ShopServer from, ShopServer to) {
    deliver(from, to);
    return deliver(to, from);
  }

  /** Delivers messages among some servers until none is left, and loses all other messages. */
  List<Object> talk(ShopServer... connected) {
    return talk(among(connected));
  }

  /** Delivers or loses messages until none is left, and returns the delivered ones. */
  List<Object> talk(Predicate<Packet> arrives) {
    List<Object> delivered = new ArrayList<>();
    while (!network.isEmpty()) {
      Packet packet = network.remove(0);
      if (arrives.test(packet)) {
        delivered.addAll(deliver(List.of(packet)));
      }
    }
    return delivered;
  }

  static Predicate<Packet> among(ShopServer... connected) {
    return packet -> List.of(connected).containsAll(List.of(packet.from(), packet.to()));
  }

  /** Lets time pass on some servers, which have a perfect network among them. */
  void run(int ticks, ShopServer... running) {
    run(ticks, among(running), running);
  }

  void run(int ticks, Predicate<Packet> arrives, ShopServer... running) {
    for (int tick = 0; tick < ticks; tick++) {
      List.of(running).forEach(server -> server.tick(1));
      talk(arrives);
    }
  }

  /**
   * Lets a candidate stand for its next term, and returns those of the asked servers that vote for
   * it. All older messages are lost. The first AppendEntries of a winner stay on their way.
   */
  List<ShopServer> stand(ShopServer candidate, ShopServer... asked) {
    List.of(asked).forEach(ShopServer::missHeartbeats);
    loseAll();
    candidate.timeOut();
    List<Packet> requests = new ArrayList<>();
    for (ShopServer voter : asked) {
      List<Packet> sent = delay(candidate, voter);
      requests.add(sent.get(sent.size() - 1));
    }
    loseAll();
    deliver(requests);
    List<ShopServer> supporters = new ArrayList<>();
    for (ShopServer voter : asked) {
      if (deliver(voter, candidate).contains(new RequestVoteReply(candidate.term(), true))) {
        supporters.add(voter);
      }
    }
    return supporters;
  }

  /** Lets a candidate win a term with these votes. Its requests for earlier terms are lost. */
  void elect(ShopServer candidate, int term, ShopServer... voters) {
    while (candidate.term() < term - 1) {
      candidate.timeOut();
    }
    assertThat(stand(candidate, voters)).as("voters of %s", candidate).containsExactly(voters);
    assertLeads(candidate, term);
  }

  /** Returns all servers that believe that they lead. */
  List<ShopServer> leaders() {
    return servers.stream().filter(ShopServer::isLeader).toList();
  }

  void assertLeads(ShopServer server, int term) {
    assertThat(leaders()).as("leaders").contains(server);
    assertThat(server.term()).as("term of %s", server).isEqualTo(term);
  }

  /** Checks the saved logs of s0, s1 and so on, in the form of {@link ShopServer#log}. */
  void assertLogs(String... logs) {
    assertThat(servers.subList(0, logs.length)).map(ShopServer::log).containsExactly(logs);
  }

  /** Checks that one server has given seat 7 to Ada, and another one to Bob. */
  static void assertSoldTwice(ShopServer toAda, ShopServer toBob) {
    assertThat(toAda.seat(7)).isEqualTo("Ada");
    assertThat(toBob.seat(7)).isEqualTo("Bob");
  }
}
