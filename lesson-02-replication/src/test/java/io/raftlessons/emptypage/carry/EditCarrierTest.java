package io.raftlessons.emptypage.carry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.emptypage.lab.RaftLesson;
import io.raftlessons.emptypage.lab.Variant;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Edits a small repository. The tag keeps the test out of the build of a user without Git. */
@Tag("slow")
@Tag("release")
class EditCarrierTest {
  private static final String SOLUTION =
      """
      class Door {
        private void enter(int guest) {
          knock();
          boolean open = owner == NONE || owner == guest;
          greet(open);
        }
      }
      """;
  private static final String VARIANTS = Variant.fromRoot(Variant.DIRECTORY.resolve("wrong.txt"));
  private static final String TEST = "lesson/src/test/java/DoorTest.java";

  @TempDir Path root;
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  @BeforeEach
  void commitCopies() throws IOException {
    for (int step = 1; step <= VariantCheck.STEPS; step++) {
      write(copy(step), SOLUTION);
      for (String name : VariantCheck.files(step)) {
        write(Variant.fromRoot(Variant.directory(step).resolve(name)), "");
      }
    }
    write(copy(1), "class Door {\n}\n");
    edit(copy(3), "knock();", "ring();\n    listen();");
    write(
        VARIANTS,
        "== locksOut\nat enter: greet(open)\n- || owner == guest\n+\n- greet(open);\n+ wave();\n+ greet(open);\n");
    write(TEST, "read(\"PlainRaft.java\").replace(\"owner == guest\", \"guest\");\n");
    git("init");
    git("add", ".");
    git("config", "user.name", "test");
    git("config", "user.email", "test@example.com");
    git("commit", "--no-gpg-sign", "--no-verify", "-m", "Add copies");
  }

  @Test
  void rewordingReachesCopiesVariantsAndTests() throws IOException {
    edit(copy(2), "owner == guest", "guest == owner");

    assertThat(carry()).isEmpty();

    assertThat(read(copy(1))).isEqualTo("class Door {\n}\n");
    assertThat(read(copy(3)))
        .isEqualTo(read(copy(2)).replace("knock();", "ring();\n    listen();"));
    assertThat(read(copy(5))).isEqualTo(read(copy(2)));
    assertThat(read(VARIANTS)).contains("- || guest == owner\n+\n");
    assertThat(read(TEST)).contains("(\"guest == owner\", \"guest\")");
  }

  @Test
  void marksAndRepeatedCodeOfAVariantFollowTheEdit() throws IOException {
    edit(copy(2), "greet(", "welcome(");
    carry();
    assertThat(read(VARIANTS))
        .contains("at enter: welcome(open);\n", "- welcome(open);\n+ wave();\n+ welcome(open);\n");
  }

  @Test
  void editBeyondAQuoteKeepsTheMeaningOfTheVariantAndReportsTheTest() throws IOException {
    edit(copy(2), "owner == NONE || owner == guest", "isFreeFor(guest)");
    assertThat(carry()).singleElement().asString().contains(TEST, "\"owner == guest\"");
    assertThat(read(VARIANTS)).contains("- isFreeFor(guest)\n+ owner == NONE\n");
  }

  @Test
  void renamingInAdjacentLinesKeepsTheQuotesShort() throws IOException {
    edit(copy(2), "open", "ajar");
    carry();
    assertThat(read(VARIANTS)).contains("- greet(ajar);\n+ wave();\n+ greet(ajar);\n");
  }

  @Test
  void secondRunInsertsNothingAgain() throws IOException {
    edit(copy(2), "greet(open);", "greet(open);\n    close();");
    carry();
    edit(copy(4), "greet(open);", "nod();");
    output.reset();

    assertThat(carry()).isEmpty();

    assertThat(output.toString(UTF_8)).doesNotContain("changed", "kept");
    assertThat(read(copy(4))).containsOnlyOnce("close();");
  }

  @Test
  void uncommittedChangesAndLineEndsStay() throws IOException {
    edit(copy(2), "greet(", "welcome(");
    edit(copy(4), "greet(", "mine(");
    write(copy(5), ("// mine\n" + SOLUTION).replace("\n", "\r\n"));

    carry();

    assertThat(read(copy(4))).isEqualTo(SOLUTION.replace("greet(", "mine("));
    assertThat(output.toString(UTF_8)).contains("kept     " + copy(4) + ":5");
    assertThat(read(copy(5))).isEqualTo(("// mine\n" + read(copy(2))).replace("\n", "\r\n"));
  }

  @Test
  void copyWithOtherCodeIsReportedUntilItIsEdited() throws IOException {
    edit(copy(2), "knock()", "knock(2)");
    assertThat(carry()).singleElement().asString().startsWith(copy(3) + ":3:");
    edit(copy(3), "ring()", "ring(2)");
    assertThat(carry()).isEmpty();
  }

  @Test
  void uneditedFileIsRefused() {
    assertThatThrownBy(this::carry).hasMessageContaining("--since COMMIT");
  }

  @Test
  void eachVariantThatDoesNotApplyOrCompileIsNamed() throws IOException {
    List<Variant> variants =
        Stream.of("fits\n", "lost\n- knock();\n+\n", "broken\n- public final class\n+ klass\n")
            .map(block -> Variant.parse(RaftLesson.FIGURE_2, block, Map.of()))
            .toList();
    assertThat(String.join("\n", VariantCheck.problems(variants)))
        .contains("variant lost", "knock();", "broken.java")
        .doesNotContain("fits");
  }

  private List<String> carry() throws IOException {
    return new EditCarrier(new BaseCommit(root, "HEAD"), new PrintStream(output, true, UTF_8))
        .carry(copy(2));
  }

  private static String copy(int step) {
    return Variant.fromRoot(Variant.solutionFiles(step).get(0));
  }

  private String read(String path) throws IOException {
    return Files.readString(root.resolve(path));
  }

  private void write(String path, String text) throws IOException {
    Files.createDirectories(root.resolve(path).getParent());
    Files.writeString(root.resolve(path), text);
  }

  private void edit(String path, String old, String now) throws IOException {
    write(path, read(path).replace(old, now));
  }

  private void git(String... arguments) throws IOException {
    ProcessBuilder git =
        new ProcessBuilder("git").directory(root.toFile()).redirectErrorStream(true);
    git.command().addAll(List.of(arguments));
    Process process = git.start();
    String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.onExit().join().exitValue()).as(printed).isZero();
  }
}
