package io.raftlessons.emptypage.check;

import java.util.Locale;

/** A demand of the checker. The comment of each rule gives the reason for its {@link Kind}. */
public enum Rule {

  /** An exception stops the server, and the same input can stop it after each restart. */
  NO_EXCEPTION(Kind.PROGRESS, "A server handles every call without an exception."),

  /** A server that is stuck in a call handles no further message. */
  CALLS_RETURN(Kind.PROGRESS, "Every call to a server returns."),

  /** Real servers share no memory, so an agreement that rests on shared fields is lost. */
  OWN_STATE(
      Kind.SAFETY,
      "Servers share nothing but messages, so a server keeps its state in instance fields."),

  /** The checker cannot vouch for any rule if it cannot repeat a history. */
  REPEATABLE(Kind.SAFETY, "A server does the same whenever it receives the same calls."),

  /** The server that never campaigns may be the only one whose log can win. */
  ELECTION_TIMEOUT(
      Kind.PROGRESS,
      "A server that hears no current leader and grants no vote starts an election (Figure 2, followers)."),

  /**
   * Each needless restart delays an election by one timeout. Old messages run out, and with random
   * timeouts a server that can win is first at some time.
   */
  TIMER_KEEPS_RUNNING(
      Kind.SPEED,
      "A higher term alone does not restart the election timer, nor does a refused request, or a candidate that cannot win delays all others (Figure 2, followers)."),

  /** An election is safe at any time. {@link #LEADER_IS_ELECTED} limits how often one occurs. */
  TIMER_RESTARTS(
      Kind.SPEED,
      "A server restarts its election timer when it grants a vote or hears the current leader, or its needless elections depose working leaders (Figure 2, followers and candidates)."),

  /** A split vote costs one timeout. An endless tie breaks {@link #LEADER_IS_ELECTED}. */
  TIMEOUT_IS_RANDOM(
      Kind.SPEED,
      "Each election timeout has a new random length, or two candidates with equal timeouts split the vote again and again (section 5.2)."),

  /** A late heartbeat acts like a lost one, and costs at most an election. */
  HEARTBEATS_IN_TIME(
      Kind.SPEED,
      "A leader sends heartbeats more often than the shortest election timeout, or its followers start needless elections (Figure 2, leaders)."),

  /**
   * An old leader could overwrite committed entries, and an old request for a vote describes a log
   * that may have changed.
   */
  OLD_TERM_IS_REFUSED(
      Kind.SAFETY,
      "A server accepts only requests of its current term (Figure 2, item 1 of both receivers)."),

  /**
   * Two majorities share a server, whose two votes would elect two leaders. Once a term has a
   * leader, only the votes for that leader must stay, because they deny all others a majority.
   */
  ONE_VOTE_PER_TERM(
      Kind.SAFETY, "A server votes for at most one candidate in each term (section 5.2)."),

  /** Two minorities need not share a server, so each could elect a leader. */
  LEADER_HAS_MAJORITY(
      Kind.SAFETY,
      "A leader has the votes of more than half of all servers in its own term (section 5.2)."),

  /**
   * A leader that ignores a higher term acts as if the message were lost, and servers of the higher
   * term refuse its entries. A leader that blocks the group breaks a rule of progress.
   */
  HIGHER_TERM(
      Kind.SPEED,
      "A leader that learns of a higher term becomes a follower (Figure 2, all servers)."),

  /** Only a leader accepts commands. */
  LEADER_IS_ELECTED(
      Kind.PROGRESS,
      "When a majority can communicate, it elects a leader and keeps it (section 5.2)."),

  /** Extra heartbeats act like duplicates. At a steady rate, they only use bandwidth. */
  FEW_MESSAGES(
      Kind.SPEED, "A group without work sends only heartbeats, at most one every 2 ticks."),

  /** A client waits until its command is applied. */
  COMMANDS_ARE_APPLIED(
      Kind.PROGRESS,
      "When a majority can communicate, all of its servers apply the leader's commands (section 5.3)."),

  /** The leader would count a copy that does not exist. */
  SUCCESS_NEEDS_MATCH(
      Kind.SAFETY,
      "A server accepts AppendEntries, even a heartbeat, only if its log has the entry at prevLogIndex with prevLogTerm (Figure 2, AppendEntries item 2)."),

  /** A skipped or repeated command gives one state machine a different state. */
  APPLY_IN_ORDER(
      Kind.SAFETY, "A server applies each entry once, in the order of the log (section 5.3)."),

  /**
   * The servers without the entry could elect a leader that replaces it. If they are exactly half
   * of the voters, they can do so during a change of the voters.
   */
  COMMIT_NEEDS_MAJORITY(
      Kind.SAFETY,
      "An entry is committed only when a majority has confirmed it to the same leader (section 5.3)."),

  /**
   * A candidate whose last entry has a later term can win against a majority of old copies. The
   * leader cannot know whether such a candidate exists.
   */
  COMMIT_NEEDS_OWN_TERM(
      Kind.SAFETY,
      "A leader counts copies only for entries of its own term (section 5.4.2, Figure 8)."),

  /** Clients would get different answers from different servers. */
  STATE_MACHINE_SAFETY(
      Kind.SAFETY, "No two servers apply different entries at the same index (Figure 3)."),

  /** A leader replaces the entries that it lacks on all followers. */
  LEADER_COMPLETENESS(
      Kind.SAFETY, "The leader of a later term has every committed entry (Figure 3)."),

  /** A crash would take back a vote or a copy that another server has counted. */
  SAVE_BEFORE_ANSWER(
      Kind.SAFETY,
      "A server saves its term, its vote and its entries before others rely on them (Figure 2, state)."),

  /** Back in an earlier term, a server could vote again or obey a deposed leader. */
  TERM_NEVER_FALLS(Kind.SAFETY, "The term of a server never decreases (section 5.1)."),

  /** A candidate that overstates its log can win without a committed entry. */
  HONEST_CANDIDATE(
      Kind.SAFETY, "A candidate names the last entry of its log (Figure 2, RequestVote)."),

  /** The voter may be the only server of the majority that has a committed entry. */
  VOTE_ONLY_UP_TO_DATE(
      Kind.SAFETY,
      "A server votes only for a candidate whose log is at least as up-to-date as its own (section 5.4.1)."),

  /** A follower compares one entry, and then applies all entries before that one. */
  LOG_MATCHING(
      Kind.SAFETY,
      "Two logs with an entry of the same index and term are identical up to that entry (Figure 3)."),

  /** A command with two indexes takes effect twice. */
  APPENDED_ONCE(
      Kind.SAFETY,
      "A leader appends a command once, so it has only one index in a term (section 5.3)."),

  /** The winner of such an election would replace the applied entry. */
  APPLIED_IS_SAFE(
      Kind.SAFETY, "No server that lacks an applied entry can win an election (section 5.4)."),

  /** After a crash, the server could help to elect a second leader of the term. */
  VOTE_IS_KEPT(
      Kind.SAFETY,
      "A server remembers its vote until its term ends, or it could vote twice (section 5.2)."),

  /** A server without the methods of a stage cannot do the work of that stage. */
  HAS_INTERFACE(Kind.PROGRESS, "A solution implements the interfaces of its stage."),

  /** Only majorities of the voters are sure to share a server. */
  LEADER_HAS_MAJORITY_OF_VOTERS(
      Kind.SAFETY,
      "A leader has the votes of more than half of its voters in its own term (section 5.2, thesis 4.1)."),

  /** Configurations that differ in two servers can have disjoint majorities. */
  CHANGE_AS_ASKED(
      Kind.SAFETY,
      "A configuration differs from the one before it in at most one server, as addVoter or removeServer has asked (thesis 4.1)."),

  /** Two uncommitted configurations can differ in two servers. */
  CHANGE_WAITS(
      Kind.SAFETY,
      "A leader changes the voters only after it has committed the last change and an entry of its own term, or two majorities could miss each other (thesis 4.1, with the correction of 2015)."),

  /** A server with voters of its own counts majorities that others need not overlap. */
  VOTERS_ARE_IN_THE_LOG(
      Kind.SAFETY,
      "The voters of a server are those of the newest configuration in its log (thesis 4.1)."),

  /** The only reachable majority may include the voter that is not asked. */
  CANDIDATE_ASKS_ITS_VOTERS(
      Kind.PROGRESS,
      "A candidate asks all voters of its newest configuration (Figure 2, candidates; thesis 4.1)."),

  /** A candidate that asks other voters than its log names may also count their majority. */
  CAMPAIGN_IS_COMPLETE(
      Kind.SAFETY,
      "A candidate asks the voters of the newest configuration in its log, or it could win without their majority (thesis 4.1)."),

  /** An operator could not replace a failed server. */
  CHANGES_FINISH(
      Kind.PROGRESS, "When a majority can communicate, it makes a requested change (thesis 4.1)."),

  /** The removal never takes full effect while the group depends on the removed server. */
  REMOVED_LEADER_LEAVES(
      Kind.PROGRESS, "A leader steps down when its removal is committed (thesis 4.2.2)."),

  /** Elections, log checks and state machines trust a snapshot in place of its entries. */
  EXACT_SNAPSHOT(
      Kind.SAFETY,
      "A snapshot has the term, the voters and the state that held after its last entry (section 7)."),

  /** The state machine would lose writes that clients have seen. */
  NO_ROLLBACK(Kind.SAFETY, "A state machine never returns to an earlier index (Figure 13)."),

  /** The leader may have counted the dropped copies for a commit. */
  CONFIRMED_STAYS(
      Kind.SAFETY,
      "A follower keeps the entries that it has confirmed to its leader (Figure 13, item 6)."),

  /** A log that only grows fills the disk, and then the server stops. */
  LOG_IS_SHORT(
      Kind.PROGRESS,
      "A server replaces entries by a snapshot when compact asks for it (section 7)."),

  /** A client would see a lost write, a repeated write or a stale value. */
  LINEARIZABLE(
      Kind.SAFETY,
      "Each request takes effect exactly once, after its client first sends it and before the answer (section 8)."),

  /** A deposed leader would answer without the writes of its successor. */
  ANSWER_NEEDS_MAJORITY(
      Kind.SAFETY,
      "A server answers a request only after a majority has answered messages that were sent after the request began (section 8)."),

  /** The read would miss a write that was already acknowledged. */
  READ_IS_CURRENT(
      Kind.SAFETY,
      "A read waits until the server has applied all that was committed when the read began (thesis 6.4)."),

  /** A client would wait forever. */
  REQUESTS_ARE_ANSWERED(
      Kind.PROGRESS,
      "When a majority can communicate, its leader answers every client (section 8)."),

  /** Traffic that grows without a limit fills any network, and then no command gets through. */
  NO_FLOOD(
      Kind.PROGRESS, "The number of messages does not keep growing while the work stays the same."),

  /** The leader drops a reply of an old term as if it were lost, and sends the entries again. */
  REPLY_HAS_CURRENT_TERM(
      Kind.SPEED,
      "A server adopts the term of a request before it builds the reply (Figure 2, all servers)."),

  /**
   * A server that reads its placeholder back loses no data and never stalls. It only saves a
   * needless entry, which other readers of the log must skip.
   */
  SAVES_ONLY_ENTRIES(
      Kind.SPEED,
      "The saved log holds only entries that a leader has appended, and no placeholder."),

  /** Two leaders of one term can put different entries at the same index and term. */
  ELECTION_SAFETY(Kind.SAFETY, "A term has at most one leader (Figure 3)."),

  // The rules of a store that forgets

  /** A lost session lets a retry count twice, and a lost value is a lost write. */
  FORGETS_NOTHING_ELSE(
      Kind.SAFETY,
      "removeSession forgets one session, removeKey forgets one key, and all else stays."),

  /** A server that has missed the deletion would serve the old value. */
  DELETED_STAYS_DELETED(
      Kind.SAFETY,
      "A deleted key is like a new key, also on a server that restores a snapshot without it."),

  /** A store that only grows fills up, and then refuses all writes. */
  STORE_SHRINKS(
      Kind.PROGRESS,
      "removeSession and removeKey free their memory on every server, and restore frees all that its snapshot lacks."),

  /** Two servers upload the parts of one snapshot under the same names, so the parts can mix. */
  EQUAL_SNAPSHOTS(
      Kind.SAFETY,
      "Equal states give equal snapshots, also on a server that has restored its state."),

  /** The cluster can reject the command of an expired session only if it knows that session. */
  PROPOSES_IN_REQUEST(Kind.SAFETY, "A ShrinkableStore proposes only in its method request."),

  // The rules of the ingress

  /** A caller has no other way to learn what became of its call. */
  ONE_OUTCOME(Kind.PROGRESS, "Each call gets exactly one outcome, within its timeout."),

  /** A second APPEND extends a value twice, and a second PUT undoes a later write. */
  AT_MOST_ONCE(
      Kind.SAFETY,
      "A call takes effect at most once, and so do all calls with one idempotency key together."),

  /** A caller that reads "done" never sends its call again. */
  DONE_IS_TRUE(Kind.SAFETY, "A call that is done has taken effect, and gets its own answer."),

  /** A caller that reads "not done" may send its call again, with the same key if it has one. */
  NOT_DONE_IS_TRUE(Kind.SAFETY, "A call that is not done never takes effect."),

  /** The outcome "unknown" is always true, so only this rule demands any work. */
  HEALTHY_IS_DONE(
      Kind.PROGRESS, "While a leader can be reached and no message is lost, each call is done."),

  /** A caller that reads "unknown" has to find out what has happened. */
  REFUSED_IS_NOT_DONE(Kind.PROGRESS, "If every server refuses, a call is not done."),

  /** A flood changes no outcome, but loads the servers when they can least afford it. */
  FEW_ATTEMPTS(Kind.SPEED, "An ingress waits between the attempts of a call."),

  /** The store keeps each session for ever, in memory and in each snapshot. */
  FEW_SESSIONS(Kind.SPEED, "An ingress needs only a few sessions, because later calls reuse them."),

  // The rules of the archive

  /** A cluster that starts from a damaged snapshot serves wrong values. */
  RESTORE_IS_UNDAMAGED(Kind.SAFETY, "A restore returns only a snapshot that was published."),

  /** A server may delete its log after a confirmation, and all disks may be lost at any time. */
  CONFIRMED_IS_RESTORED(
      Kind.SAFETY, "A restore returns a snapshot that is at least as new as each confirmed one."),

  /** An object can rot long after it was read back. */
  ROT_IS_SURVIVED(
      Kind.SAFETY,
      "After two confirmed snapshots, a restore finds a snapshot even if one object has rotted."),

  /** An exception is always safe, so only this rule demands any work. */
  ARCHIVE_WORKS(
      Kind.PROGRESS, "While the bucket works, the newest snapshot is confirmed and restored."),

  /** A real bucket refuses such a request each time, so the snapshot is never stored. */
  VALID_REQUESTS(Kind.PROGRESS, "Each object has a valid name, and at most maxLength characters."),

  /** A bucket that grows costs ever more, and each list of its objects takes ever longer. */
  BUCKET_STAYS_SMALL(Kind.PROGRESS, "The bucket does not grow, also after failed uploads.");

  /** The property that a rule protects. */
  public enum Kind {
    /** Without the rule, some history has two leaders in a term, lost data or a wrong answer. */
    SAFETY,

    /** Without the rule, a majority that can communicate may never finish its work. */
    PROGRESS,

    /** Without the rule, the group does the same work with more time or more messages. */
    SPEED
  }

  private final Kind kind;
  private final String sentence;

  Rule(Kind kind, String sentence) {
    this.kind = kind;
    this.sentence = sentence;
  }

  public Kind kind() {
    return kind;
  }

  public String sentence() {
    return sentence;
  }

  /** Returns whether a server that breaks this rule is only slower, and still passes its stage. */
  public boolean onlyCostsTime() {
    return kind == Kind.SPEED;
  }

  /**
   * Returns whether this rule forbids a step that does harm only in a rare history. Every right
   * design keeps the rule. The checker tells such a story only if it finds none with the harm.
   */
  public boolean isPrecaution() {
    return this == VOTE_IS_KEPT
        || this == CHANGE_WAITS
        || this == CAMPAIGN_IS_COMPLETE
        || this == ANSWER_NEEDS_MAJORITY
        || this == READ_IS_CURRENT;
  }

  /** Returns whether a group breaks this rule if it has no leader for too long. */
  boolean demandsProgress() {
    return this == LEADER_IS_ELECTED || this == CHANGES_FINISH || this == REQUESTS_ARE_ANSWERED;
  }

  /** Returns the error that reports this rule, with what happened as a format and its values. */
  public BrokenRule broken(String format, Object... values) {
    return new BrokenRule(this, String.format(Locale.ROOT, format, values));
  }
}
