package io.raftlessons.cluster.idempotency;

import io.raftlessons.cluster.log.RuleLevel;
import io.raftlessons.cluster.log.Rules;
import io.raftlessons.cluster.log.Rules.Rule;
import java.time.Duration;

/**
 * Says what the partitions do with the retention that a client wants for its key.
 *
 * @param retention the retention of the keys that have none of their own
 * @param level the latest rules that all members know
 */
public record KeyRules(Duration retention, RuleLevel level) {
  /** The retention of a call that gets the answer of a known key, and is refused otherwise. */
  public static final long KNOWN_KEY_ONLY = -1;

  /** Returns whether the next record has a rule. */
  public boolean has(Rule rule) {
    return Rules.of(level).has(rule);
  }
}
