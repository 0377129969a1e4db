package io.raftlessons.course.exercise;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.Lesson;
import io.raftlessons.course.compiler.MutantCompiler;
import io.raftlessons.course.compiler.MutantLoader;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StudentClassesTest {
  private static final String PACKAGE = "io.raftlessons.election";

  private final ClassLoader loader = new MutantLoader(Map.of(), getClass().getClassLoader());

  @Test
  void classesThatNeedEachOtherAreAddedToTheLoader() throws Exception {
    String text =
        """
        package io.raftlessons.election;
        class MyChild extends MyParent { MyParent other() { return new MyOther(); } }
        class MyOther extends MyParent { MyParent child() { return new MyChild(); } }
        class MyParent {}
        """;
    assertThat(StudentClasses.addTo(loader, Lesson.current(), compile(text))).isTrue();
    assertThat(Class.forName(PACKAGE + ".MyChild", true, loader).getClassLoader()).isSameAs(loader);
    assertThat(Class.forName(PACKAGE + ".MyOther", true, loader).getClassLoader()).isSameAs(loader);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "package " + PACKAGE + "; class ReferenceElection {}",
        "package other; class MyHelper {}",
        "class MyHelper {}"
      })
  void classOnTheClassPathOrOfAnotherPackageIsNotAdded(String text) throws IOException {
    assertThat(StudentClasses.addTo(loader, Lesson.current(), compile(text))).isFalse();
  }

  @Test
  void helperOfAnotherPackageIsAcceptedOnlyIfTheLoaderOfAnEditorHasIt() {
    ClassLoader ofEditor = ClassLoader.getSystemClassLoader();
    assertThatCode(() -> StudentClasses.addHelper(Test.class.getName(), new byte[0], ofEditor))
        .doesNotThrowAnyException();
    assertThatThrownBy(() -> StudentClasses.addHelper("other.MyHelper", new byte[0], ofEditor))
        .hasMessageStartingWith("only ./lab can run other.MyHelper");
  }

  private static Map<String, byte[]> compile(String text) throws IOException {
    try (MutantCompiler compiler = new MutantCompiler(entry -> false)) {
      return compiler.compile(Map.of("My.java", text), IllegalStateException::new);
    }
  }
}
