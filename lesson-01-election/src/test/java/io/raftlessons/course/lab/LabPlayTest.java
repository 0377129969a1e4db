package io.raftlessons.course.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.StudentImplementation;
import io.raftlessons.course.UsageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the arguments of {@code ./lab play}. */
class LabPlayTest {
  private static Supplier<String> start(String arguments) {
    return StudentImplementation.with(
        Map.of("raft.impl", "reference"),
        () -> {
          try {
            return LabPlay.start(List.of(arguments.split(" ")));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  /** With bug E10, a single server is a quorum of three. */
  @Test
  void serversWithABugBreakTheRuleByHand() throws Exception {
    Supplier<String> server = start("--bug E10");
    try {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(server.get().replace("/?", "/play?")))
              .POST(
                  BodyPublishers.ofString(
                      "lesson-01-election free\ncluster n1 n2 n3\ntimeout n1\ntimeout n2"))
              .build();
      assertThat(HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body())
          .contains("\"name\":\"ElectionSafety\"", "term 1 has two leaders: n1 and n2");
    } finally {
      ((AutoCloseable) server).close();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "# A title\n# A description.\n\ncluster a b c\nelect b\n----\n",
        "# A title\ncluster a b c\n\nelect b\n"
      })
  void scriptFileIsOpenedByItsPath(String text, @TempDir Path directory) throws Exception {
    Path file = Files.writeString(directory.resolve("my story.script"), text);
    Supplier<String> server = LabPlay.start(List.of(file.toString()));
    try {
      HttpRequest request = HttpRequest.newBuilder(URI.create(server.get())).build();
      assertThat(HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body())
          .contains(
              "\"title\":\"A title\"", "\"cluster a b c\",\"elect b\"]", "\"deviation\":\"\"");
    } finally {
      ((AutoCloseable) server).close();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "--mine --bug E10, --mine and --bug exclude each other",
    "--bug E99, there is no bug 'E99'",
    "--bug, --bug needs a value",
    "--port x, --port x: a port is a number",
    "figure9, there is no scenario 'figure9'. Did you mean 'figure8'?",
    "lost.script, there is no file lost.script in",
    "election again, unexpected 'again'",
    "snapshot-over-conflicting-log, snapshot-over-conflicting-log cannot be played by hand",
  })
  void wrongArgumentIsExplained(String arguments, String message) {
    assertThatThrownBy(() -> start(arguments))
        .isInstanceOf(UsageException.class)
        .hasMessageStartingWith(message);
  }
}
