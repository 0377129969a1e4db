package io.raftlessons.course.submissions;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.exercise.Starter;
import io.raftlessons.course.exercise.StudentPart;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("release")
class EqualCodeTest {
  private static EqualCode code;

  @BeforeAll
  static void readTheReference() throws IOException {
    code = new EqualCode(Lesson.current());
  }

  /** Returns a method that exists neither in the starter nor in the reference. */
  private static String method(int number) {
    return String.format(
        Locale.ROOT,
        """
        private void ask%d(Step step) {
          // everybody but this server
          for (String peer : electorate.members()) {
            long next = step.currentTerm() + %d;
            if (!(peer.equals(step.self())) && electorate.votes(peer)) {
              step.sendNow(peer, next, Envelope.newBuilder().setPreVote(question(next)));
            }
          }
        }
        """,
        number,
        number);
  }

  private static String methods(int count) {
    return IntStream.range(0, count)
        .mapToObj(EqualCodeTest::method)
        .collect(Collectors.joining("\n", "class MyElection {\n", "}\n"));
  }

  private static String solved(String... exercises) throws IOException {
    return Starter.solved(
        StudentPart.of(Lesson.current()).get(0),
        exercise -> exercises.length == 0 || List.of(exercises).contains(exercise));
  }

  private void add(String alice, String bob) throws IOException {
    code.add("alice", List.of(List.of(alice)));
    code.add("bob", List.of(List.of(bob)));
  }

  private void assertFound(String forAlice, String forBob) {
    assertThat(code.of("alice")).isEqualTo(forAlice);
    assertThat(code.of("bob")).isEqualTo(forBob);
  }

  @Test
  void namesOfLocalVariablesCommentsAndFormattingDoNotMatter() throws IOException {
    String own = methods(5);
    String disguised =
        own.replaceAll("\\bnext\\b", "newTerm")
            .replace("peer", "p")
            .replace("// everybody but this server", "/* my own idea */")
            .replace("!(p.equals(step.self()))", "!p.equals(step.self())")
            .replace("\n", "\n\n");
    add(own, disguised);
    assertFound("bob", "alice");
  }

  @Test
  void copyWithOneChangedMethodIsFoundAndWithTwoIsNot() throws IOException {
    add(methods(6), methods(6).replace("+ 1", "- 1"));
    assertFound("bob", "alice");
    add(methods(6), methods(6).replace("+ 1", "- 1").replace("+ 2", "- 2"));
    assertFound("", "");
  }

  @Test
  void partialCopyIsReportedForTheStudentWithFewerMethods() throws IOException {
    add(methods(5), methods(9));
    assertFound("bob", "");
  }

  @Test
  void ownWorkInOnePieceDoesNotHideACopyInAnother() throws IOException {
    code.add("alice", List.of(List.of(methods(5).replace("+ ", "- ")), List.of(methods(5))));
    code.add("bob", List.of(List.of(solved()), List.of(methods(5))));
    assertFound("bob", "the reference; alice");
  }

  @Test
  void startersAndSmallSolutionsAreNotCompared() throws IOException {
    add(solved("none"), solved("none"));
    assertFound("", "");
    add(solved("1.1", "1.3", "1.5"), solved("1.1", "1.3", "1.5"));
    assertFound("", "");
  }

  @Test
  void copiesOfTheReferenceAreNotReportedAsCopiesOfEachOther() throws IOException {
    add(solved(), solved());
    assertFound("the reference", "the reference");
  }

  @Test
  void fileThatCannotBeParsedIsNotReported() throws IOException {
    add("class MyElection { void x() { if ( } } }}} \0", methods(5) + "}}");
    assertFound("", "");
  }
}
