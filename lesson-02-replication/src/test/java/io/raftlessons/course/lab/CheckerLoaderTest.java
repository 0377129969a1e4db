package io.raftlessons.course.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlessons.course.compiler.MutantCompiler;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.TestAbortedException;

class CheckerLoaderTest {
  @Test
  void junitRecognizesTheTestsOfASecondCopyOfTheChecker(@TempDir Path empty) throws Exception {
    List<Path> classPath =
        Stream.of(MutantCompiler.classPath().split(File.pathSeparator)).map(Path::of).toList();
    System.setProperty("raft.exercises", empty.toString());
    try (CheckerLoader loader = new CheckerLoader(classPath)) {
      Stream<?> tests = (Stream<?>) loader.callOwnRaft("stepsOfLesson", 1);
      DynamicTest first = (DynamicTest) tests.findFirst().orElseThrow();
      assertThat(first.getExecutable().getClass().getClassLoader()).isSameAs(loader);
      assertThat(first.getDisplayName()).startsWith("Chapter 2, step 1");
      assertThatThrownBy(() -> loader.execute(first.getExecutable()))
          .isInstanceOf(TestAbortedException.class)
          .hasMessageContaining("there is no MyRaft.java");
      assertThatThrownBy(() -> loader.callOwnRaft("assertPassesStage", 1))
          .isInstanceOf(AssertionError.class);
    } finally {
      System.clearProperty("raft.exercises");
    }
  }
}
