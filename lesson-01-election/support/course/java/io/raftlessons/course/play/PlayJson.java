package io.raftlessons.course.play;

import io.raftlessons.course.trace.MessageText;
import io.raftlessons.course.trace.RunDescription;
import io.raftlessons.course.trace.TracePage;
import io.raftlessons.script.Situation;
import io.raftlessons.script.Situation.MessageInFlight;
import io.raftlessons.script.Situation.ServerState;
import io.raftlessons.wire.Envelope;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** Converts the result of a play into the data of its page. */
final class PlayJson {
  private PlayJson() {}

  /** Returns the data that the page shows after some lines. */
  static Map<String, Object> of(Playback played, List<String> lines) {
    Situation situation = played.situation();
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("servers", situation.servers().stream().map(PlayJson::server).toList());
    json.put("messages", situation.messages().stream().map(PlayJson::message).toList());
    json.put("cuts", situation.cuts());
    TreeSet<String> words = new TreeSet<>(List.of(String.join(" ", lines).split(" ")));
    json.put(
        "choices",
        Choice.of(situation, played.lesson().requests(), words).stream()
            .map(PlayJson::choice)
            .toList());
    json.put("events", played.events());
    json.put("script", ScriptText.of(lines, played.traces()));
    played.stop().ifPresent(stop -> json.put("stop", stop(stop)));
    played.broken().ifPresent(rule -> json.put("broken", broken(rule)));
    played.scene().ifPresent(scene -> json.put("scene", scene(played, scene, situation)));
    json.put("run", TracePage.data(played.recording(), about(played)));
    return json;
  }

  private static Map<String, Object> server(ServerState server) {
    return map(
        "id", server.id(),
        "down", server.down(),
        "stopped", server.stopReason(),
        "role", server.role().name(),
        "fields", server.fields());
  }

  private static Map<String, Object> message(MessageInFlight flying) {
    Envelope message = flying.message();
    return map(
        "place", flying.place(),
        "from", message.getFrom(),
        "to", message.getTo(),
        "words", MessageWords.of(message),
        "label", MessageText.label(message),
        "style", MessageText.style(message));
  }

  private static Map<String, Object> choice(Choice choice) {
    return map(
        "server", choice.server(),
        "label", choice.label(),
        "command", choice.command(),
        "rare", choice.rare());
  }

  private static Map<String, Object> stop(Playback.Stop stop) {
    return map("line", stop.line(), "reason", stop.reason());
  }

  private static Map<String, Object> broken(BrokenRule rule) {
    return map(
        "name", rule.name(), "source", rule.source(), "rule", rule.sentence(), "seen", rule.seen());
  }

  private static Map<String, Object> scene(Playback played, Scene scene, Situation situation) {
    int step = played.step();
    boolean ended = step == scene.steps().size();
    return map(
        "step",
        step,
        "steps",
        scene.steps().size(),
        "began",
        played.stepBegan(),
        "seen",
        step == 0 ? "" : scene.steps().get(step - 1).seen(),
        "task",
        ended ? scene.end() : scene.steps().get(step).task(),
        "next",
        ended ? "" : scene.steps().get(step).next().apply(situation));
  }

  private static RunDescription about(Playback played) {
    int last =
        Math.max(
            0, played.events().isEmpty() ? 0 : played.events().get(played.events().size() - 1) - 1);
    String rule = played.broken().map(BrokenRule::name).orElse("");
    String text = played.broken().map(BrokenRule::seen).orElse("");
    return new RunDescription(
        "play",
        played.lesson().lesson(),
        RunDescription.currentImpl(),
        "",
        null,
        rule.isEmpty(),
        rule,
        text,
        last,
        "",
        0,
        0);
  }

  /** Returns a map with these keys and values, which alternate. */
  static Map<String, Object> map(Object... keysAndValues) {
    Map<String, Object> map = new LinkedHashMap<>();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      map.put((String) keysAndValues[i], keysAndValues[i + 1]);
    }
    return map;
  }
}
