package io.raftlessons.script;

import io.raftlessons.core.Effect;
import io.raftlessons.wire.Envelope;
import java.util.Optional;

/**
 * Formats messages, effects and fields for the traces of a lesson's scripts. The scripts keep the
 * format of their own lesson when they run on the servers of later lessons, so the traces omit what
 * those lessons add.
 */
public interface Wording {
  String message(Envelope message);

  /** Formats an effect, or returns an empty value if the traces of this lesson omit it. */
  Optional<String> effect(Effect effect);

  /**
   * Formats the value of a field of {@code describe()}, or returns an empty value if the traces
   * omit the field.
   */
  Optional<String> field(String name, String value);
}
