package io.raftlessons.membership;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Server;
import io.raftlessons.wire.Server.Suffrage;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Functions that create, check and describe configurations. They depend only on their arguments.
 */
public final class Configurations {
  private static final int MOST_SERVERS = 1_000;
  private static final int LONGEST_ADDRESS = 300;

  private Configurations() {}

  /**
   * Returns a configuration of voters whose addresses are their ids. It is for tests and for groups
   * in one process.
   */
  public static Configuration ofVoters(Collection<String> ids) {
    Configuration.Builder configuration = Configuration.newBuilder();
    ids.forEach(id -> configuration.addServers(voter(id, id)));
    return configuration.build();
  }

  public static Server voter(String id, String address) {
    return server(id, address, Suffrage.VOTER);
  }

  public static Server nonvoter(String id, String address) {
    return server(id, address, Suffrage.NONVOTER);
  }

  private static Server server(String id, String address, Suffrage suffrage) {
    return Server.newBuilder().setId(id).setAddress(address).setSuffrage(suffrage).build();
  }

  /**
   * Returns what is wrong with a configuration: an empty, malformed or duplicate id or address, or
   * no voter. The result is empty if the configuration is valid.
   */
  public static Optional<String> problem(Configuration configuration) {
    Set<String> ids = new TreeSet<>();
    Set<String> addresses = new TreeSet<>();
    boolean hasVoter = false;
    if (configuration.getServersCount() > MOST_SERVERS) {
      return Optional.of("a configuration has at most " + MOST_SERVERS + " servers");
    }
    for (Server server : configuration.getServersList()) {
      String id = server.getId();
      if (!id.matches("[!-~]{1,128}")) {
        return Optional.of(
            "a server id must have 1 to 128 visible ASCII characters and no blanks, one here has "
                + id.length());
      }
      if (server.getAddress().isEmpty() || server.getAddress().length() > LONGEST_ADDRESS) {
        return Optional.of(
            id + " needs an address of 1 to " + LONGEST_ADDRESS + " characters, host:port");
      }
      if (!ids.add(id)) {
        return Optional.of("two servers have the id " + id);
      }
      if (!addresses.add(server.getAddress())) {
        return Optional.of("two servers have the address " + server.getAddress());
      }
      if (server.getSuffrage() == Suffrage.UNRECOGNIZED) {
        return Optional.of(id + " has a suffrage that this program does not know");
      }
      hasVoter |= server.getSuffrage() == Suffrage.VOTER;
    }
    return hasVoter ? Optional.empty() : Optional.of("at least one voter is needed");
  }

  /** Returns the server with this id; null if there is none. */
  public static @Nullable Server find(Configuration configuration, String id) {
    for (Server server : configuration.getServersList()) {
      if (server.getId().equals(id)) {
        return server;
      }
    }
    return null;
  }

  static boolean isVoter(@Nullable Server server) {
    return server != null && server.getSuffrage() == Suffrage.VOTER;
  }

  /**
   * Returns a first configuration. The joining indexes are removed, in case the configuration was
   * copied from another group.
   */
  static Configuration fromTheStart(Configuration configuration) {
    Configuration.Builder first = configuration.toBuilder();
    first.getServersBuilderList().forEach(Server.Builder::clearJoined);
    return first.build();
  }

  /**
   * Returns the same members ordered by id, without disk ids and joining indexes. So equal groups
   * give equal bytes, whatever the configurations were copied from.
   */
  static Configuration withoutHistory(Configuration configuration) {
    Configuration.Builder plain = Configuration.newBuilder();
    configuration.getServersList().stream()
        .sorted(Comparator.comparing(Server::getId))
        .forEach(
            server -> plain.addServers(server.toBuilder().clearStorage().clearJoined().build()));
    return plain.build();
  }

  /** Returns a checksum of 32 bits. Terms and group ids contain it, so it must never change. */
  static long checksum(Configuration configuration) {
    CRC32 checksum = new CRC32();
    checksum.update(configuration.toByteArray());
    return checksum.getValue();
  }

  /** Returns the configuration with the joining index of its new servers set to {@code index}. */
  static Configuration withJoined(Configuration next, Set<String> members, long index) {
    Configuration.Builder dated = next.toBuilder();
    for (Server.Builder server : dated.getServersBuilderList()) {
      if (!members.contains(server.getId())) {
        server.setJoined(index);
      }
    }
    return dated.build();
  }

  /** Returns the configuration in a log entry. */
  static Configuration parse(Entry entry) {
    try {
      return Configuration.parseFrom(entry.getData());
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("entry " + entry.getIndex() + " is no configuration", e);
    }
  }

  /** Returns one line of text, such as "n1 n2 n3(nonvoter)". */
  static String text(Configuration configuration) {
    StringBuilder text = new StringBuilder();
    for (Server server : configuration.getServersList()) {
      text.append(text.isEmpty() ? "" : " ").append(server.getId());
      text.append(isVoter(server) ? "" : "(nonvoter)");
    }
    return text.toString();
  }
}
