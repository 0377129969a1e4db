package io.raftlessons.script;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The commands that the scripts of a lesson can use. Each lesson adds commands to those of the
 * lesson before it.
 */
public final class Commands {
  /** The maximum number of arguments for {@link #add} if a command has no limit. */
  public static final int ANY = Integer.MAX_VALUE;

  private record Definition(
      String usage, String meaning, int minArgs, int maxArgs, BiConsumer<Stage, Command> action) {}

  private final Map<String, Definition> definitions = new TreeMap<>();

  /**
   * Adds a command.
   *
   * @param usage the command's name, a space, and its arguments
   * @param meaning what the command does, for the page of scenarios
   * @param minArgs the smallest number of arguments
   * @param maxArgs the largest number of arguments
   */
  public Commands add(
      String usage, String meaning, int minArgs, int maxArgs, BiConsumer<Stage, Command> action) {
    definitions.put(
        usage.split(" ", 2)[0], new Definition(usage, meaning, minArgs, maxArgs, action));
    return this;
  }

  /** Removes commands that have no meaning in a later lesson. */
  public Commands without(String... names) {
    definitions.keySet().removeAll(List.of(names));
    return this;
  }

  /** Returns whether there is a command with this name. */
  public boolean has(String name) {
    return definitions.containsKey(name);
  }

  void run(Stage stage, Command command) {
    Definition definition = definitions.get(command.name());
    if (definition == null) {
      throw command.error(
          "unknown command " + command.name() + "; the commands are " + definitions.keySet());
    }
    if (command.args().size() < definition.minArgs()
        || command.args().size() > definition.maxArgs()) {
      throw command.error("usage: " + definition.usage());
    }
    definition.action().accept(stage, command);
  }

  /** Returns the meaning of each command by its usage, in alphabetical order. */
  public Map<String, String> meanings() {
    Map<String, String> meanings = new LinkedHashMap<>();
    definitions
        .values()
        .forEach(definition -> meanings.put(definition.usage(), definition.meaning()));
    return meanings;
  }
}
