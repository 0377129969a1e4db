package io.raftlessons.membership.sim;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlessons.core.Effect;
import io.raftlessons.core.Effect.RoleChanged;
import io.raftlessons.core.Effects;
import io.raftlessons.core.RaftCore;
import io.raftlessons.core.Role;
import io.raftlessons.membership.Configurations;
import io.raftlessons.membership.MembershipEffect.ConfigurationChanged;
import io.raftlessons.replication.LogEffect.Committed;
import io.raftlessons.replication.LogStore;
import io.raftlessons.replication.LogWrite.ResetLog;
import io.raftlessons.replication.LogWrite.WriteLog;
import io.raftlessons.replication.sim.LogChecks;
import io.raftlessons.sim.Check;
import io.raftlessons.sim.ReachCounters;
import io.raftlessons.sim.Violation;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Entry;
import io.raftlessons.wire.Envelope;
import io.raftlessons.wire.Envelope.BodyCase;
import io.raftlessons.wire.Server;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Checks the rules for changes of the configuration at every step (thesis 4.1 to 4.2). This class
 * also checks that only voters elect leaders and commit entries, and only with their current disks.
 * For this, it records the configurations that each server writes to its log.
 */
public final class MembershipChecks implements Check {
  private static final Pattern PERSISTED = Pattern.compile(" persisted=(\\d+)");

  private static final class Member {
    /** All configurations in its log. Index 0 has the empty configuration of a new server. */
    final NavigableMap<Long, Configuration> log = new TreeMap<>();

    /** The configurations that the server uses, up to date also in the middle of a step. */
    ConfigurationChanged counts =
        new ConfigurationChanged(
            Configuration.getDefaultInstance(), 0, Configuration.getDefaultInstance(), 0);

    Role role = Role.FOLLOWER;
    long term;
    long commitIndex;

    /** The index up to which its log is certainly on disk. */
    long durable;
  }

  private final ReachCounters reach;
  private final LogChecks logs;
  private final CommittedConfigurations committed;
  private final Map<String, Member> members = new TreeMap<>();
  private final VotesAndAcks promises = new VotesAndAcks();

  private final FormerDisks formerDisks = new FormerDisks();

  /** For each server, all configurations that it has ever written, by index. */
  private final Map<String, NavigableMap<Long, List<Configuration>>> written = new TreeMap<>();

  /**
   * @param logs is called before this object in every step
   */
  public MembershipChecks(ReachCounters reach, LogChecks logs, CommittedConfigurations committed) {
    this.reach = reach;
    this.logs = logs;
    this.committed = committed;
  }

  /**
   * Notes the log with which a server starts.
   *
   * @param snapshot the last index of the snapshot that covers the beginning of the log; 0 if there
   *     is none
   */
  public void restarted(String id, LogStore store, long snapshot) throws IOException {
    Member member = new Member();
    long last = store.lastIndex();
    long first = last == 0 ? snapshot + 1 : store.firstIndex();
    member.log.putAll(committed.upTo(first - 1));
    member.commitIndex = snapshot;
    for (long next = first; next <= last; ) {
      for (Entry entry : store.read(next, 1 << 20)) {
        next = entry.getIndex() + 1;
        if (entry.getType() == Entry.Type.CONFIGURATION) {
          take(id, member, entry);
        }
      }
    }
    member.durable = Math.max(last, snapshot);
    Map.Entry<Long, Configuration> latest = member.log.lastEntry();
    member.counts =
        new ConfigurationChanged(
            latest.getValue(), latest.getKey(), Configuration.getDefaultInstance(), 0);
    members.put(id, member);
  }

  @Override
  public void stepped(String id, RaftCore core, Object input, Effects effects) {
    Member member = members.get(id);
    if (member == null) {
      throw new IllegalStateException(id + " made a step before it was announced");
    }
    boolean led = member.role == Role.LEADER && member.term == core.currentTerm();
    boolean changed = false;
    if (!led) { // a follower reports first what is committed, and then what it writes
      for (Effect effect : effects.list()) {
        if (effect instanceof WriteLog write) {
          changed |= written(id, member, write, false);
        } else if (effect instanceof ResetLog) {
          reset(member, LogChecks.restored(effects));
          changed = true;
        }
      }
    }
    for (Effect effect : effects.list()) {
      if (effect instanceof WriteLog write) {
        changed |= led && written(id, member, write, true);
      } else if (effect instanceof Committed now) {
        committed(id, member, now.commitIndex(), led, core.currentTerm());
      } else if (effect instanceof ConfigurationChanged now) {
        member.counts = now;
        changed = true;
      } else if (effect instanceof RoleChanged change && change.role() == Role.LEADER) {
        // Figure 2, candidates: a majority must have voted for the new leader.
        promises.checkElectionQuorum(id, voters(member.counts.latest()), change.term());
      } else {
        campaigns(id, member, effect);
      }
    }
    member.role = core.role();
    member.term = core.currentTerm();
    if (changed) {
      checkUsesLatestConfiguration(id, member);
      Configuration latest = member.counts.latest();
      if (List.copyOf(voters(latest)).equals(List.of(id))
          && formerDisks.predatesDisk(id, member.counts.latestIndex(), latest)) {
        reach.count("new disk reached a configuration with its former disk as the only voter");
      }
    }
  }

  private boolean written(String id, Member member, WriteLog write, boolean led) {
    member.durable = Math.min(member.durable, write.from() - 1);
    NavigableMap<Long, Configuration> gone = member.log.tailMap(write.from(), true);
    boolean changed = !gone.isEmpty();
    // Thesis 4.1: a log has at most one configuration that is not committed.
    if (gone.size() > 1) {
      throw new Violation(
          "OneChangeAtATime",
          id
              + " truncates the configurations at "
              + gone.keySet()
              + ", but at most one is allowed");
    }
    if (changed) {
      reach.count("configuration rolled back");
      gone.clear();
    }
    for (Entry entry : write.entries()) {
      if (entry.getType() == Entry.Type.CONFIGURATION) {
        long before = member.log.lastKey();
        // Thesis 4.1: a change must be committed before the next one starts.
        if (led && before > member.commitIndex) {
          throw new Violation(
              "OneChangeAtATime",
              id
                  + " appends a configuration while the one at index "
                  + before
                  + " is not committed");
        }
        // Thesis 4.1, as corrected in 2015.
        if (led && logs.leadsWithoutCommit(id)) {
          throw new Violation(
              "OwnTermFirst",
              id + " appends a configuration before an entry of its own term is committed");
        }
        take(id, member, entry);
        if (led) {
          formerDisks.appended(entry.getIndex(), parse(entry));
        }
        changed = true;
      }
    }
    return changed;
  }

  /** Replaces the log by a snapshot. */
  private void reset(Member member, long index) {
    member.log.clear();
    member.log.putAll(committed.upTo(index));
    member.durable = index;
  }

  private void take(String id, Member member, Entry entry) {
    Configuration now = parse(entry);
    Configuration before = member.log.lastEntry().getValue();
    SortedSet<String> differ = voters(before);
    for (String voter : voters(now)) {
      if (!differ.remove(voter)) {
        differ.add(voter);
      }
    }
    boolean first = before.getServersCount() == 0;
    // Thesis 4.1: after a change of one voter, old and new majorities overlap.
    if (differ.size() > 1 && !first || first && entry.getIndex() != 1) {
      throw new Violation(
          "QuorumsOverlap",
          String.format(
              Locale.ROOT,
              "the configuration at index %d of %s changes more than one voter: %s",
              entry.getIndex(),
              id,
              differ));
    }
    member.log.put(entry.getIndex(), now);
    written
        .computeIfAbsent(id, i -> new TreeMap<>())
        .computeIfAbsent(entry.getIndex(), i -> new ArrayList<>())
        .add(now);
  }

  private void committed(String id, Member member, long index, boolean led, long term) {
    if (led) {
      // Figure 2, leaders: a majority must have stored the entries.
      promises.checkCommitQuorum(id, voters(member.counts.latest()), index, term);
    }
    member
        .log
        .subMap(member.commitIndex, false, index, true)
        .forEach((at, configuration) -> committed.add(at, configuration, id, led));
    member.commitIndex = index;
  }

  private void campaigns(String id, Member member, Effect effect) {
    boolean campaigns =
        effect instanceof RoleChanged change && change.role() == Role.CANDIDATE
            || effect instanceof Effect.SendNow send && isVoteRequest(send.envelope())
            || effect instanceof Effect.SendAfterSync later && isVoteRequest(later.envelope());
    if (campaigns && !mayCampaign(id, member)) {
      throw new Violation(
          "OnlyVotersCampaign",
          id
              + " starts an election on this disk, but the voters are "
              + voters(member.counts.latest()));
    }
  }

  /**
   * Returns whether a server may start an election. A server that has lost its vote may still start
   * one until this change is committed (thesis 4.2.2).
   */
  private boolean mayCampaign(String id, Member member) {
    Map.Entry<Long, Configuration> latest = member.log.floorEntry(member.counts.latestIndex());
    Map.Entry<Long, Configuration> before = member.log.lowerEntry(member.counts.latestIndex());
    boolean open = member.counts.latestIndex() > member.commitIndex;
    return votesIn(latest, id) || open && before != null && votesIn(before, id);
  }

  private boolean votesIn(Map.Entry<Long, Configuration> configuration, String id) {
    return voters(configuration.getValue()).contains(id)
        && !formerDisks.predatesDisk(id, configuration.getKey(), configuration.getValue());
  }

  private static boolean isVoteRequest(Envelope message) {
    return message.getBodyCase() == BodyCase.PRE_VOTE
        || message.getBodyCase() == BodyCase.REQUEST_VOTE;
  }

  /** Checks that the server uses the newest configuration in its log (§6). */
  private void checkUsesLatestConfiguration(String id, Member member) {
    ConfigurationChanged used = member.counts;
    checkSame(id, "newest", used.latestIndex(), used.latest(), member.log.lastEntry());
    checkSame(
        id,
        "committed",
        used.committedIndex(),
        used.committed(),
        member.log.floorEntry(member.commitIndex));
  }

  private static void checkSame(
      String id,
      String kind,
      long index,
      Configuration used,
      Map.Entry<Long, Configuration> inLog) {
    if (index != inLog.getKey() || !used.equals(inLog.getValue())) {
      throw new Violation(
          "LatestCounts",
          String.format(
              Locale.ROOT,
              "%s reports entry %d (voters %s) as its %s configuration, but in its log that is entry %d (voters %s)",
              id,
              index,
              voters(used),
              kind,
              inLog.getKey(),
              voters(inLog.getValue())));
    }
  }

  @Override
  public void sent(Envelope message) {
    promises.sent(message);
    Member member = members.get(message.getFrom());
    if (member != null && message.getAppendEntriesReply().getSuccess()) {
      durable(member, message.getTerm(), VotesAndAcks.match(message.getAppendEntriesReply()));
    }
  }

  /** Notes that a server has told its leader that it has a snapshot up to {@code index}. */
  public void installed(String id, long term, long index) {
    Member member = members.get(id);
    promises.acknowledged(id, term, index);
    if (member != null) {
      durable(member, term, index);
    }
  }

  private static void durable(Member member, long term, long match) {
    if (term == member.term) {
      member.durable = Math.max(member.durable, match);
    }
  }

  /**
   * Notes that a server will restart with an empty disk.
   *
   * @param member whether the server is a member, so that the others must refuse its new disk
   */
  void emptied(String id, boolean member) {
    formerDisks.emptied(id);
    if (member) {
      promises.discountMember(id);
    } else {
      promises.allowRejoin(id);
    }
  }

  @Override
  public void crashed(String id) {
    Member member = members.get(id);
    if (member != null) {
      member.role = Role.FOLLOWER;
    }
  }

  @Override
  public void diskReplaced(String id) {
    members.remove(id);
  }

  /** Returns all configurations that this server has ever written at this index. */
  List<Configuration> written(String id, long index) {
    return written.getOrDefault(id, new TreeMap<>()).getOrDefault(index, List.of());
  }

  /** Returns whether a server with this address was ever in any log. */
  boolean everWritten(String address) {
    return written.values().stream()
        .flatMap(byIndex -> byIndex.values().stream())
        .flatMap(List::stream)
        .flatMap(configuration -> configuration.getServersList().stream())
        .anyMatch(server -> server.getAddress().equals(address));
  }

  /** Returns the voters according to the configuration of server {@code at}. */
  SortedSet<String> voters(String at) {
    Member member = members.get(at);
    return member == null ? new TreeSet<>() : voters(member.counts.latest());
  }

  /** Returns whether {@code id} is a member according to the configuration of server {@code at}. */
  boolean isMemberAt(String at, String id) {
    Member member = members.get(at);
    return member != null && Configurations.find(member.counts.latest(), id) != null;
  }

  /**
   * Returns all configurations that any server may use, now or after a crash or a truncation. Each
   * log contributes its newest configuration that is committed and certainly on disk, and all later
   * ones.
   *
   * @param cores returns the Raft core of a server; null if the server is not running
   */
  List<Configuration> mayCount(Function<String, @Nullable RaftCore> cores) {
    return mayCountWithout("", cores);
  }

  /**
   * Does the same as {@link #mayCount}, but ignores one server, because its disk will be emptied.
   */
  List<Configuration> mayCountWithout(String emptied, Function<String, @Nullable RaftCore> cores) {
    List<Configuration> all = new ArrayList<>();
    members.forEach(
        (id, member) -> {
          if (id.equals(emptied)) {
            return;
          }
          all.addAll(member.log.tailMap(settled(member, cores.apply(id)), true).values());
        });
    return all;
  }

  /**
   * Returns the index of the newest configuration in this log that is committed and certainly on
   * disk.
   */
  private long settled(Member member, @Nullable RaftCore core) {
    long durable = Math.max(member.durable, core == null ? 0 : persisted(core));
    long newest = 0;
    for (Map.Entry<Long, Configuration> entry : member.log.entrySet()) {
      boolean stays =
          entry.getKey() <= durable && entry.getValue().equals(committed.at(entry.getKey()));
      newest = stays ? entry.getKey() : newest;
    }
    return newest;
  }

  /**
   * Returns whether all other members know which disk this one has. Each member must have a
   * committed configuration with the id of this disk, and this configuration must certainly be on
   * the member's own disk. So no member can return to an older configuration.
   */
  public boolean allKnowTheDiskOf(String id, Function<String, @Nullable RaftCore> cores) {
    for (String other : committed.members()) {
      Member member = members.get(other);
      if (!other.equals(id) && (member == null || !knowsDisk(member, cores.apply(other), id))) {
        return false;
      }
    }
    return true;
  }

  private boolean knowsDisk(Member member, @Nullable RaftCore core, String id) {
    Configuration settled =
        member.log.getOrDefault(settled(member, core), Configuration.getDefaultInstance());
    Server server = Configurations.find(settled, id);
    return server != null && server.getStorage() != 0;
  }

  private static long persisted(RaftCore core) {
    Matcher text = PERSISTED.matcher(core.describe());
    return text.find() ? Long.parseLong(text.group(1)) : 0;
  }

  /** Returns the ids of the voters. */
  public static SortedSet<String> voters(Configuration configuration) {
    SortedSet<String> voters = new TreeSet<>();
    for (Server server : configuration.getServersList()) {
      if (server.getSuffrage() == Server.Suffrage.VOTER) {
        voters.add(server.getId());
      }
    }
    return voters;
  }

  private static Configuration parse(Entry entry) {
    try {
      return Configuration.parseFrom(entry.getData());
    } catch (InvalidProtocolBufferException e) {
      throw new Violation(
          "Configurations", "entry " + entry.getIndex() + " is not a configuration");
    }
  }
}
