package io.raftlessons.replication.script;

import io.raftlessons.replication.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The state machine of scripts, which reports in the trace what it applies. Each command is one
 * word of a script, so a command is never empty and contains no space.
 */
public final class TellingMachine implements StateMachine {
  private final Consumer<String> told;
  private final List<String> applied = new ArrayList<>();

  /**
   * @param told adds a line to the trace
   */
  public TellingMachine(Consumer<String> told) {
    this.told = told;
  }

  /** Returns the commands that the state contains, in order. */
  public List<String> applied() {
    return List.copyOf(applied);
  }

  @Override
  public List<byte[]> apply(List<Command> batch) {
    StringBuilder line = new StringBuilder("applies");
    List<byte[]> results = new ArrayList<>();
    for (Command command : batch) {
      String text = new String(command.data(), StandardCharsets.UTF_8);
      applied.add(text);
      line.append(' ').append(text);
      results.add(command.data());
    }
    told.accept(line.toString());
    return results;
  }

  @Override
  public Snapshot snapshot() {
    byte[] state = String.join(" ", applied).getBytes(StandardCharsets.UTF_8);
    return Snapshot.frozen(Snapshot.ofData(out -> out.write(state)));
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    applied.clear();
    String state = new String(snapshot.readAllBytes(), StandardCharsets.UTF_8);
    if (!state.isEmpty()) {
      applied.addAll(List.of(state.split(" ")));
    }
    told.accept("restores " + state);
  }
}
