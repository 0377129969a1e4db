package io.raftlessons.course.exercise;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.Lesson;
import org.junit.jupiter.api.Test;

class StudentFileTest {
  private static final StudentPart PART =
      new StudentPart(Lesson.current(), "election.ReferenceElection");

  @Test
  void commentsLiteralsAndOtherClassesHideNoMethodAndAddNone() {
    String text =
        """
        package io.raftlessons.election; // import a.B;
        import static java.lang.Math.max;
        class Before { class MyElection {} void deadline() {} }
        final class MyElection extends ReferenceElection {
          /* void upToDate() { */
          final String brace = "\\"}" + '}' + \"""
              }" \""" + resetTimer();
          record Inner(int a) { void checkQuorum() {} }
          @SuppressWarnings(value = "}") <T> void onVote(T voter) { startElection(); }
        }// end
        class After {}
        """;
    StudentFile file = StudentFile.parse(PART, text);
    assertThat(text.substring(0, file.importsEnd())).endsWith("Math.max;");
    assertThat(text.substring(file.classEnd())).startsWith("}// end");
    assertThat(file.methods())
        .contains("onVote")
        .doesNotContain("deadline", "upToDate", "resetTimer", "checkQuorum", "startElection");
  }

  @Test
  void syntaxErrorInAMethodDoesNotHideTheNextMethod() {
    String text =
        """
        package io.raftlessons.election;
        class MyElection extends ReferenceElection {
          void onVote() { print(("no end;
          }
          void checkQuorum() {}
        }
        """;
    StudentFile file = StudentFile.parse(PART, text);
    assertThat(file.methods()).containsExactly("checkQuorum", "onVote");
    assertThat(file.classEnd()).isEqualTo(text.lastIndexOf('}'));
  }

  @Test
  void classInAnotherPackageIsRefused() {
    assertThatThrownBy(() -> StudentFile.parse(PART, "package mine; class MyElection {}"))
        .hasMessageStartingWith(
            "MyElection.java must begin with 'package io.raftlessons.election;'");
  }
}
