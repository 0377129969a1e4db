package io.raftlessons.membership.sim;

import io.raftlessons.membership.Configurations;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.Violation;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Server;
import io.raftlessons.wire.Server.Suffrage;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** All configurations of the group that some server knew to be committed. */
public final class CommittedConfigurations {
  private final ReachCounters reach;
  private final Predicate<String> isUp;
  private final NavigableMap<Long, Configuration> byIndex = new TreeMap<>();

  /** For each server, the id of its disk when it was last a member. */
  private final Map<String, Long> lastDisk = new TreeMap<>();

  /**
   * @param isUp whether a server is running
   */
  public CommittedConfigurations(ReachCounters reach, Predicate<String> isUp) {
    this.reach = reach;
    this.isUp = isUp;
  }

  void add(long index, Configuration configuration, String by, boolean leads) {
    Configuration other = byIndex.get(index);
    if (other == null && (byIndex.isEmpty() || index > byIndex.lastKey())) {
      Configuration before = latest();
      byIndex.put(index, configuration);
      count(before, configuration, by, leads);
    } else if (!configuration.equals(other)) {
      throw new Violation(
          "NoCommittedConfigurationLost",
          String.format(
              Locale.ROOT,
              "%s commits a configuration at index %d that differs from the committed ones at %s",
              by,
              index,
              byIndex.keySet()));
    }
  }

  private void count(Configuration before, Configuration now, String by, boolean leads) {
    if (before.getServersCount() == 0) {
      return;
    }
    for (Server server : now.getServersList()) {
      Server was = Configurations.find(before, server.getId());
      count(was, server);
      if (server.getStorage() != 0) {
        Long disk = lastDisk.put(server.getId(), server.getStorage());
        if (disk != null && disk != server.getStorage()) {
          reach.count("member has another disk than before");
        }
      }
    }
    Set<String> removed = new TreeSet<>();
    before.getServersList().forEach(server -> removed.add(server.getId()));
    now.getServersList().forEach(server -> removed.remove(server.getId()));
    for (String id : removed) {
      reach.count("change committed: server removed");
      if (!isUp.test(id)) {
        reach.count("server removed while it was down");
      }
      if (leads && id.equals(by)) {
        reach.count("leader removed itself");
      }
    }
    Server self = Configurations.find(now, by);
    if (leads && self != null && self.getSuffrage() == Suffrage.NONVOTER) {
      reach.count("leader demoted itself");
    }
  }

  private void count(@Nullable Server was, Server now) {
    if (was == null) {
      reach.count("change committed: nonvoter added");
      return;
    }
    if (was.getSuffrage() != now.getSuffrage()) {
      boolean votes = now.getSuffrage() == Suffrage.VOTER;
      reach.count("change committed: " + (votes ? "nonvoter promoted" : "voter demoted"));
    } else if (was.getStorage() != now.getStorage()) {
      reach.count("change committed: disk recorded");
    }
    if (!was.getAddress().equals(now.getAddress())) {
      reach.count("change committed: address changed");
    }
  }

  /** Returns the newest configuration; an empty one if there is none. */
  public Configuration latest() {
    return byIndex.isEmpty() ? Configuration.getDefaultInstance() : byIndex.lastEntry().getValue();
  }

  /** Returns the configuration at exactly this index; null if there is none. */
  @Nullable Configuration at(long index) {
    return byIndex.get(index);
  }

  /**
   * Returns all configurations up to this index. Index 0 has the empty configuration of a new
   * server.
   */
  public NavigableMap<Long, Configuration> upTo(long index) {
    NavigableMap<Long, Configuration> all = new TreeMap<>(byIndex.headMap(index, true));
    all.put(0L, Configuration.getDefaultInstance());
    return all;
  }

  /** Returns the index of the next configuration after this index; 0 if there is none. */
  long after(long index) {
    Long next = byIndex.higherKey(index);
    return next == null ? 0 : next;
  }

  /** Returns whether a server is a member according to the newest configuration. */
  public boolean isMember(String id) {
    return Configurations.find(latest(), id) != null;
  }

  /** Returns the ids of the members of the newest configuration. */
  public Set<String> members() {
    Set<String> ids = new TreeSet<>();
    latest().getServersList().forEach(server -> ids.add(server.getId()));
    return ids;
  }
}
