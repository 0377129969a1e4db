package io.raftlessons.course.trace;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.GeneratedFile;
import io.raftlessons.course.Json;
import io.raftlessons.course.Lesson;
import io.raftlessons.course.RuleBook;
import io.raftlessons.course.TextFile;
import io.raftlessons.course.UsageException;
import io.raftlessons.course.trace.Recording.Event;
import io.raftlessons.course.trace.Recording.Message;
import io.raftlessons.sim.Plan;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the recordings of a lesson's scenarios. They must match the hashes in {@code
 * golden/traces.txt}, and the figures must match their runs. {@code .ci/regenerate} updates both
 * kinds of files.
 */
public abstract class RecordingSuite {
  protected abstract LessonTraces traces();

  static void assertConsistent(Recording run) {
    RuleBook book = RuleBook.read();
    assertThat(run.events).isNotEmpty();
    for (int i = 0; i < run.size(); i++) {
      Event event = run.events.get(i);
      assertThat(event.number).isEqualTo(i);
      assertThat(event.nanos).isGreaterThanOrEqualTo(i == 0 ? 0 : run.events.get(i - 1).nanos);
      assertThat(event.cause).isLessThan(i);
      assertThat(event.rules).allMatch(id -> book.find(id).isPresent());
      event.sent.forEach(sent -> assertThat(run.messages.get(sent).sentBy).isEqualTo(event.number));
    }
    for (Message message : run.messages) {
      Event by = run.events.get(message.sentBy);
      assertThat(by.node).isEqualTo(message.from);
      assertThat(by.sent).contains(message.number);
      for (int receiver : message.receivedBy) {
        assertThat(receiver).isGreaterThan(message.sentBy);
        assertThat(run.events.get(receiver).node).isEqualTo(message.to);
        assertThat(run.events.get(receiver).message).isEqualTo(message.number);
      }
    }
    assertThat(run.messages.stream().filter(m -> m.fate().equals("delivered"))).isNotEmpty();
  }

  @Test
  void traceCommandWritesAPageThatNamesTheCommand() throws IOException {
    String name =
        Scenarios.all().entrySet().stream()
            .filter(each -> each.getValue().lesson().equals(traces().lesson()))
            .map(Map.Entry::getKey)
            .findFirst()
            .orElseThrow();
    TraceCommand command = new TraceCommand(Lesson.current());
    assertThat(Files.readString(command.write(name))).contains("lab trace " + name);
    assertThatThrownBy(() -> command.write("9".repeat(20))).isInstanceOf(UsageException.class);
  }

  @Test
  void recordingsOfScenariosMatchTheirHashes() throws IOException {
    Path record = Path.of("src/test/resources/golden/traces.txt");
    List<String> lines = new ArrayList<>();
    for (var named : Scenarios.all().entrySet()) {
      if (named.getValue().lesson().equals(traces().lesson())) {
        LessonTraces.Shown shown = traces().scenario(named.getValue().name());
        assertConsistent(shown.recording());
        RunDescription about = RunDescription.ofScenario(named.getKey(), traces().lesson(), shown);
        Map<String, Object> json = TraceJson.of(shown.recording(), about);
        json.keySet()
            .removeAll(
                List.of("rules", "geo", "repro")); // texts and sizes that do not depend on the run
        lines.add(
            String.format(
                Locale.ROOT,
                "%s %d events %d messages %s",
                named.getKey(),
                shown.recording().size(),
                shown.recording().messages.size(),
                hash(Json.text(json))));
      }
    }
    String fresh = String.join("\n", lines) + "\n";
    if (Boolean.getBoolean("golden.update")) {
      Files.createDirectories(requireNonNull(record.getParent()));
      TextFile.writeString(record, fresh);
    }
    assertThat(fresh)
        .as(
            "%s is outdated. If the traces changed on purpose, run .ci/regenerate",
            record.toAbsolutePath())
        .isEqualTo(Files.readString(record));
  }

  private static String hash(String text) {
    try {
      byte[] digest =
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
      return HexFormat.of().formatHex(digest, 0, 8);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  @Tag("slow")
  @Tag("release")
  void figuresMatchTheirRuns() throws IOException {
    Path directory = Path.of("figures");
    if (!Files.exists(directory.resolve("figures.txt"))) {
      assertThat(directory).doesNotExist();
      return;
    }
    Map<String, Recording> runs = new TreeMap<>();
    List<String> files = new ArrayList<>();
    for (FigureSpec spec : FigureSpec.parse(Files.readString(directory.resolve("figures.txt")))) {
      String svg = Figure.svg(run(runs, spec), spec);
      Path file = directory.resolve(spec.name() + ".svg");
      files.add(spec.name() + ".svg");
      GeneratedFile.assertUpToDate(file, svg);
    }
    assertThat(figuresOfRuns(directory)).containsExactlyInAnyOrderElementsOf(files);
  }

  /** Returns the names of the files that {@link Figure} has drawn, and of no other pictures. */
  private static List<String> figuresOfRuns(Path directory) throws IOException {
    List<String> names = new ArrayList<>();
    try (var pictures = Files.newDirectoryStream(directory, "[!.]*.svg")) {
      for (Path picture : pictures) {
        if (Files.readString(picture).contains("class=\"diagram\"")) {
          names.add(String.valueOf(picture.getFileName()));
        }
      }
    }
    return names;
  }

  private Recording run(Map<String, Recording> runs, FigureSpec spec) throws IOException {
    String key = spec.seed() != null ? "seed " + spec.seed() : spec.scenario();
    Recording known = runs.get(key);
    if (known == null) {
      known =
          spec.seed() != null
              ? SimTraces.record(traces().simulation(), spec.seed(), Plan.NOTHING).recording()
              : traces()
                  .scenario(Scenarios.find(requireNonNull(spec.scenario())).name())
                  .recording();
      runs.put(requireNonNull(key), known);
    }
    return known;
  }
}
