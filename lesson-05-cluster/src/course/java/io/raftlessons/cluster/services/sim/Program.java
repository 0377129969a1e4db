package io.raftlessons.cluster.services.sim;

import com.google.protobuf.ByteString;
import io.raftlessons.sim.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What one call of a handler does. The input of the call determines all of its steps, so every
 * attempt takes the same ones.
 *
 * @param label a unique name of the call. The label of a nested call begins with that of its caller
 * @param seed determines the steps
 * @param target the handler that runs the program
 * @param awakeable the id of an awakeable that the program completes first; "" if there is none
 */
record Program(String label, long seed, Target target, String awakeable) {
  private static final int KEYS = 3;

  /**
   * A registered service with one key. Handlers call only services of a higher level, so no two
   * calls wait for each other.
   *
   * @param key empty for a service without keys. A key at level 0 names a workflow
   */
  record Target(int level, String key) {
    static final List<String> SERVICES = List.of("Plain", "Order", "Counter");

    String service() {
      return isWorkflow() ? ScriptedHandler.WORKFLOW : SERVICES.get(level);
    }

    boolean isWorkflow() {
      return level == 0 && !key.isEmpty();
    }

    boolean hasState() {
      return level > 0;
    }

    static Target random(int lowest, SimRandom random) {
      int level = (int) random.between(lowest, SERVICES.size() - 1L);
      int key = random.nextInt(KEYS);
      return new Target(level, level == 0 ? "" : "k" + key);
    }

    /** Returns all targets that have state. */
    static List<Target> objects() {
      List<Target> all = new ArrayList<>();
      for (int level = 1; level < SERVICES.size(); level++) {
        for (int key = 0; key < KEYS; key++) {
          all.add(new Target(level, "k" + key));
        }
      }
      return all;
    }
  }

  /** The kinds of steps. */
  enum Kind {
    /** Adds one to the counter of the object, and the name of this step to its list. */
    ADD,
    /** Does the same as {@code ADD}, but first deletes all state and then writes it again. */
    REPLACE,
    /** Writes a value, reads it and clears it. */
    SCRATCH,
    CLOSURE,
    /** Runs a closure that fails several times, and then for good. */
    FAILING_CLOSURE,
    SLEEP,
    /**
     * Waits for a closure or a timer, whichever is first. A slower closure goes on running while
     * the handler takes its next steps, or while the handler sleeps and then awaits that closure.
     */
    RACE,
    CALL,
    SEND,
    /** Sends a call, attaches to it, and asks for its output. */
    ATTACH,
    /** Sends a call that completes an awakeable, and waits for that. */
    AWAKEABLE,
    /** Ends the handler with a terminal error. */
    FAILURE
  }

  /**
   * A step.
   *
   * @param name unique in the whole run
   * @param number a time in milliseconds, or how often a closure fails
   * @param callee the program of the call, for the steps that call a handler
   */
  record Step(Kind kind, String name, long number, List<Program> callee) {
    Program call() {
      return callee.get(0);
    }
  }

  static Program random(String label, int lowestLevel, SimRandom random) {
    return new Program(label, random.nextLong(), Target.random(lowestLevel, random), "");
  }

  static Program parse(ByteString input) {
    String[] parts = input.toStringUtf8().split(" ", -1);
    Target target = new Target(Integer.parseInt(parts[2]), parts[3]);
    return new Program(parts[0], Long.parseLong(parts[1]), target, parts[4]);
  }

  ByteString input() {
    return ByteString.copyFromUtf8(
        String.join(
            " ",
            label,
            Long.toString(seed),
            Integer.toString(target.level()),
            target.isWorkflow() ? "" : target.key(),
            awakeable));
  }

  /**
   * Returns a program for a workflow. Its long key counts as state, but is no part of the input.
   */
  Program asWorkflow() {
    return new Program(label, seed, new Target(0, label + RunLimits.PADDING), awakeable);
  }

  Program completing(String id) {
    return new Program(label, seed, target, id);
  }

  List<Step> steps() {
    SimRandom random = new SimRandom(seed);
    List<Step> steps = new ArrayList<>();
    long count = random.between(1, 5);
    for (int i = 0; i < count; i++) {
      Kind kind = kind(random);
      String name = label + "/" + i;
      List<Program> callee =
          switch (kind) {
            case CALL, SEND, ATTACH, AWAKEABLE ->
                List.of(random(label + "." + i, target.level() + 1, random));
            default -> List.of();
          };
      long number = kind == Kind.FAILING_CLOSURE ? random.between(1, 4) : random.between(1, 150);
      steps.add(new Step(kind, name, number, callee));
      if (kind == Kind.FAILURE) {
        break;
      }
    }
    return steps;
  }

  private Kind kind(SimRandom random) {
    boolean mayCall = target.level() + 1 < Target.SERVICES.size();
    while (true) {
      Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
      boolean possible =
          switch (kind) {
            case ADD, REPLACE, SCRATCH -> target.hasState();
            case CALL, SEND, ATTACH, AWAKEABLE -> mayCall;
            case FAILURE, FAILING_CLOSURE -> random.chance(0.3);
            default -> true;
          };
      if (possible) {
        return kind;
      }
    }
  }

  /** Returns the names of the steps that add to each object, in this call and in nested ones. */
  Map<Target, List<String>> additions() {
    Map<Target, List<String>> all =
        new TreeMap<>((a, b) -> (a.level() + a.key()).compareTo(b.level() + b.key()));
    addTo(all);
    return all;
  }

  private void addTo(Map<Target, List<String>> all) {
    for (Step step : steps()) {
      if (step.kind() == Kind.ADD || step.kind() == Kind.REPLACE) {
        all.computeIfAbsent(target, key -> new ArrayList<>()).add(step.name());
      }
      step.callee().forEach(callee -> callee.addTo(all));
    }
  }
}
