package io.raftlessons.core;

import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/** An electorate that a test changes while a server runs, as a configuration entry would. */
public final class ChangingElectorate implements Electorate {
  private final SortedSet<String> voters = new TreeSet<>();
  private final SortedSet<String> members = new TreeSet<>();

  /** The servers that have lost their vote by a change that is not committed. */
  private final SortedSet<String> leaving = new TreeSet<>();

  /** The two ways in which a server loses its vote. */
  public enum Loss {
    REMOVED,
    DEMOTED
  }

  public ChangingElectorate(Collection<String> voters) {
    voters.forEach(this::voter);
  }

  /** Makes a server a voter, whether it was a non-voter or not a member at all. */
  public void voter(String id) {
    members.add(id);
    voters.add(id);
  }

  /** Makes a server a member without a vote, whether it was a voter or not a member at all. */
  public void nonvoter(String id) {
    members.add(id);
    voters.remove(id);
  }

  public void remove(String id) {
    members.remove(id);
    voters.remove(id);
  }

  /**
   * Takes the vote of a server, which may still campaign and lead (thesis 4.2.2).
   *
   * @return sentences that describe this electorate for the message of a test
   */
  public String takeVote(String id, Loss loss) {
    if (loss == Loss.REMOVED) {
      remove(id);
    } else {
      nonvoter(id);
    }
    leaving.add(id);
    String change = loss == Loss.REMOVED ? "removal" : "demotion";
    return "The voters are %s. %s has no vote, but its %s is not committed."
        .formatted(voters, id, change);
  }

  @Override
  public boolean mayCampaign(String id) {
    return votes(id) || leaving.contains(id);
  }

  @Override
  public SortedSet<String> members() {
    return members;
  }

  @Override
  public boolean votes(String id) {
    return voters.contains(id);
  }

  @Override
  public boolean isQuorum(Predicate<String> has) {
    return !voters.isEmpty() && Electorate.fixed(voters).isQuorum(has);
  }
}
