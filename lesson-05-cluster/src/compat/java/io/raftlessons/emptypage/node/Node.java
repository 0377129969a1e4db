package io.raftlessons.emptypage.node;

import static java.lang.Integer.parseInt;

import io.raftlessons.emptypage.ingress.Ingress;
import io.raftlessons.emptypage.server.Server;
import io.raftlessons.emptypage.server.StateMachine;
import io.raftlessons.emptypage.store.Store;
import io.raftlessons.emptypage.store.Store.Request;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Passes the attempts of all ingresses to the leader's store, and sends its answers back.
 *
 * @deprecated only copies of 0.10's {@code Main} use this class. See {@code io.raftlessons.kvstore}
 */
@Deprecated
public class Node implements StateMachine, Store.StoreOutside {
  /** An attempt of a {@link Forwarder}. Without a session's name, the request keeps its client. */
  protected record Forwarded(int from, String id, String session, Request request) {}

  public static final int FIRST_CLIENT = 2_000_000_000; // callers of lab may choose lower ids
  private static final String SESSIONS = "\0sessions-1 "; // begins a snapshot that has sessions
  private static final int MAX_WAITING = 1_024; // attempts in a queue; older ones get no reply

  /** The client id of each session. It is replicated state (RegisterClient, thesis 6.3). */
  protected final Map<String, Integer> clients = new LinkedHashMap<>();

  protected Store store;
  protected final List<Forwarded> asked = new ArrayList<>(); // these wait for the store
  private final List<Forwarded> unregistered = new ArrayList<>(); // these wait for a client id
  private final Server server;
  private final List<Forwarder> forwarders;

  @SuppressWarnings("NullAway.Init") // the store needs this object, so the creator sets it
  protected Node(Server server, Forwarder... forwarders) {
    this.server = server;
    this.forwarders = List.of(forwarders);
  }

  public void tick() {
    take(unregistered, attempt -> !isLeader()).forEach(this::handle);
    forwarders.forEach(Forwarder::tick);
  }

  @Override
  public void receive(int from, String text) {
    String[] words = text.split(" ", 3);
    if (words[0].equals("ATTEMPT")) {
      String[] part = words[2].split(" ", 6);
      var request = new Request(parseInt(part[1]), parseInt(part[2]), part[3], part[4], part[5]);
      handle(new Forwarded(from, words[1], part[0], request));
    } else {
      forwarders.forEach(each -> each.receive(words[0], Long.parseLong(words[1]), words[2]));
    }
  }

  /** Refuses an attempt only before the store has seen it, so a refused one never takes effect. */
  protected void handle(Forwarded attempt) {
    if (!isLeader()) {
      reply(attempt, "REFUSED", "" + Ingress.NOBODY);
    } else if (attempt.session().isEmpty() || clients.containsKey(attempt.session())) {
      Request old = attempt.request();
      int client = clients.getOrDefault(attempt.session(), old.client());
      Request request = new Request(client, old.number(), old.method(), old.key(), old.value());
      enqueue(asked, new Forwarded(attempt.from(), attempt.id(), "", request));
      ask(request);
    } else {
      enqueue(unregistered, attempt);
      server.propose("session " + attempt.session());
    }
  }

  protected void ask(Request request) {
    store.request(request);
  }

  @Override
  public void answer(int client, int number, String value) {
    take(asked, each -> each.request().client() == client && each.request().number() == number)
        .forEach(attempt -> reply(attempt, "ANSWERED", value));
  }

  protected void reply(Forwarded attempt, String kind, String text) {
    server.sendText(attempt.from(), kind + " " + attempt.id() + " " + text);
  }

  private static void enqueue(List<Forwarded> queue, Forwarded attempt) {
    queue.add(attempt);
    queue.subList(0, Math.max(0, queue.size() - MAX_WAITING)).clear();
  }

  protected static List<Forwarded> take(List<Forwarded> queue, Predicate<Forwarded> wanted) {
    List<Forwarded> taken = queue.stream().filter(wanted).toList();
    queue.removeIf(wanted);
    return taken;
  }

  @Override
  public boolean isLeader() {
    return server.isLeader();
  }

  @Override
  public void propose(String command) {
    server.propose("store " + command); // so that no command looks like a no-op or a configuration
  }

  @Override
  public void read(int id) {
    server.read(id);
  }

  @Override
  public void readable(int id) {
    store.readable(id);
  }

  @Override
  public void apply(String command) {
    requireOldFormat(command);
    String argument = command.substring(command.indexOf(' ') + 1);
    if (command.startsWith("store ")) {
      store.apply(argument);
    } else if (command.startsWith("session ")) {
      register(argument);
      take(unregistered, attempt -> attempt.session().equals(argument)).forEach(this::handle);
    }
  }

  /** Stops the server, because it would silently skip the writes of a later version. */
  private static void requireOldFormat(String text) {
    if (text.startsWith("store needs-version-0.11 ") || text.startsWith("\0needs-version-0.11 ")) {
      throw new IllegalStateException(
          "io.raftlessons.kvstore.Main has written this data. Run that class, with -Dmine for your own classes");
    }
  }

  protected void register(String session) {
    clients.putIfAbsent(session, FIRST_CLIENT + clients.size());
  }

  @Override
  public String snapshot() {
    String head = clients.isEmpty() ? "" : SESSIONS + String.join(" ", clients.keySet()) + "\n";
    return head + store.snapshot();
  }

  @Override
  public void restore(String state) {
    requireOldFormat(state);
    clients.clear();
    int end = state.startsWith(SESSIONS) ? state.indexOf('\n') : -1;
    Stream.of(state.substring(0, end + 1).split("[ \n]")).skip(1).forEach(this::register);
    store.restore(state.substring(end + 1));
  }
}
