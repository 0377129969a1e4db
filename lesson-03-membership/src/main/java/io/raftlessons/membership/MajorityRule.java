package io.raftlessons.membership;

import io.raftlessons.runtime.Internal;
import io.raftlessons.wire.Configuration;
import io.raftlessons.wire.Server;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the reachable members are a majority of the voters after a change.
 *
 * @hidden
 */
@Internal
public final class MajorityRule {
  /**
   * What a change does to its server.
   *
   * @hidden
   */
  public enum Kind {
    /** The change endangers no majority, or the leader refuses the change anyway. */
    NONE,
    PROMOTION,
    DEMOTION,
    /** A voter or a nonvoter leaves. */
    REMOVAL,
    /** A voter gets another address, at which it may not answer. */
    MOVE
  }

  private final Kind kind;
  private final List<String> voters;

  /** The changed server; null if it is no member after the change. */
  private final @Nullable Server changed;

  public MajorityRule(Configuration before, Change change) {
    Configuration after = change.applyTo(before);
    changed = Configurations.find(after, change.id());
    kind = kind(before, change, changed);
    voters =
        after.getServersList().stream()
            .filter(one -> Configurations.isVoter(one) || isPromoted(one))
            .map(Server::getId)
            .toList();
  }

  private boolean isPromoted(Server server) {
    return kind == Kind.PROMOTION && server.equals(changed);
  }

  private static Kind kind(Configuration before, Change change, @Nullable Server next) {
    Server old = Configurations.find(before, change.id());
    if (old == null || voters(before).equals(List.of(change.id()))) {
      return Kind.NONE;
    } else if (next == null) {
      return Kind.REMOVAL;
    } else if (!next.getAddress().equals(old.getAddress())) {
      // A moved nonvoter, like a new one, must store this change before Raft gives it a vote.
      return Configurations.isVoter(old) ? Kind.MOVE : Kind.NONE;
    } else if (Configurations.isVoter(old)) {
      return Configurations.isVoter(next) ? Kind.NONE : Kind.DEMOTION;
    }
    return change instanceof Change.AddVoter ? Kind.PROMOTION : Kind.NONE;
  }

  /** Returns the ids of the voters of a configuration. */
  public static List<String> voters(Configuration configuration) {
    return configuration.getServersList().stream()
        .filter(Configurations::isVoter)
        .map(Server::getId)
        .toList();
  }

  public static int majority(List<String> voters) {
    return voters.size() / 2 + 1;
  }

  public Kind kind() {
    return kind;
  }

  /** Returns the moved voter with its new address; empty for any other change. */
  Optional<Server> moved() {
    return kind == Kind.MOVE ? Optional.ofNullable(changed) : Optional.empty();
  }

  /** Returns why no majority would be left; empty if one would be left. */
  public Optional<String> missingVoters(Set<String> reachable) {
    long left = voters.stream().filter(reachable::contains).count();
    if (kind == Kind.NONE || left >= majority(voters)) {
      return Optional.empty();
    }
    return Optional.of(
        left
            + " of the voters "
            + String.join(", ", voters)
            + " would be reachable, but a majority is "
            + majority(voters));
  }
}
