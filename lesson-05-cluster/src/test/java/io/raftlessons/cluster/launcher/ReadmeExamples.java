package io.raftlessons.cluster.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.cluster.config.Settings;
import io.raftlessons.cluster.config.Settings.Listener;
import io.raftlessons.cluster.http.LocalHttp;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The requests in the README, and the answers that the README shows. */
final class ReadmeExamples {
  private static final Pattern CONSOLE = Pattern.compile("```console\n(.*?)```", Pattern.DOTALL);
  private static final Pattern EXAMPLE =
      Pattern.compile("\\$ curl localhost:(\\d+)(/\\S+)(?: -d (?:'([^']*)'|(\\S+)))?\n([^$]*)\n");

  private ReadmeExamples() {}

  private record Example(int port, String path, String body, String answer) {}

  private static List<Example> examples() throws Exception {
    List<Example> examples = new ArrayList<>();
    String readme = Files.readString(Path.of("..", "README.md"));
    Matcher console = CONSOLE.matcher(readme);
    while (console.find()) {
      Matcher example = EXAMPLE.matcher(console.group(1));
      while (example.find()) {
        String body = example.group(3) != null ? example.group(3) : example.group(4);
        examples.add(
            new Example(
                Integer.parseInt(example.group(1)), example.group(2), body, example.group(5)));
      }
      assertThat(examples).hasSize(console.group(1).split("\\$ ").length - 1);
    }
    return examples;
  }

  /** Checks the answers of a new cluster. */
  static void check(ThreeNodes cluster) throws Exception {
    List<Example> examples = examples();
    assertThat(examples).isNotEmpty();
    HttpClient http = LocalHttp.http11Client();
    for (Example example : examples) {
      int port = cluster.port(nodeAt(example.port()), Listener.INGRESS);
      HttpRequest.Builder request = LocalHttp.request(port, example.path());
      if (example.body() != null) {
        request
            .header("content-type", "application/x-www-form-urlencoded") // as "curl -d" does
            .POST(BodyPublishers.ofString(example.body()));
      }
      assertThat(http.send(request.build(), BodyHandlers.ofString()).body())
          .as(example.path())
          .isEqualTo(example.answer());
    }
  }

  private static int nodeAt(int port) {
    for (int node = 1; node <= Settings.FIRST_NODES; node++) {
      if (Settings.port(node, Listener.INGRESS).defaultValue().equals(Integer.toString(port))) {
        return node;
      }
    }
    throw new AssertionError("no node has port " + port + " by default");
  }
}
