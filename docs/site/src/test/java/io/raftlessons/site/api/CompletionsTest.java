package io.raftlessons.site.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Lesson;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the data for the completion in lesson 1. */
class CompletionsTest {
  private static List<JsonNode> types = List.of();

  @BeforeAll
  static void describeLesson1() throws IOException {
    String json = Completions.of(StudentApi.ofLesson(Lesson.all().get(0)));
    types = JsonMapper.shared().readTree(json).path("types").valueStream().toList();
  }

  private static List<JsonNode> members(String type) {
    return types.stream()
        .filter(each -> each.path("simple").asString().equals(type))
        .flatMap(each -> each.path("members").valueStream())
        .toList();
  }

  private static JsonNode member(String type, String name) {
    return members(type).stream()
        .filter(each -> each.path("name").asString().equals(name))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void givenMethodHasNamedParametersAndPlainJavadoc() {
    JsonNode method = member("AbstractElection", "checkQuorum");
    assertThat(method.path("access").asString()).isEqualTo("protected");
    assertThat(method.path("parameters").toString())
        .isEqualTo("[{\"name\":\"step\",\"type\":\"Step\"}]");
    assertThat(method.path("doc").asString())
        .contains("config.checkQuorum()")
        .doesNotContain("{@", "<p>", "  ");
  }

  @Test
  void resultNamesItsClassAndArguments() {
    JsonNode method = member("Electorate", "members");
    assertThat(method.path("type").asString()).isEqualTo("SortedSet<String>");
    assertThat(method.at("/result/name").asString()).isEqualTo("java.util.SortedSet");
    assertThat(method.at("/result/arguments/0/name").asString()).isEqualTo("java.lang.String");
  }

  @Test
  void referenceDoesNotShowTheJavadocOfItsSolutions() {
    assertThat(members("ReferenceElection"))
        .extracting(each -> each.path("kind").asString())
        .containsExactly("constructor");
  }

  @Test
  void onlyMembersThatThePageCanRunAreListed() {
    assertThat(members("System"))
        .extracting(each -> each.path("name").asString())
        .containsExactlyInAnyOrder("out", "err", "arraycopy", "lineSeparator");
  }
}
