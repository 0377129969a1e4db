package io.raftlessons.course.grading;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;

class AllowedInSubmissionsTest {
  @ParameterizedTest
  @CsvSource({
    "file:/target/test-classes/A.class, true",
    "file:/target/classes/A.class, false",
    "jar:file:/target/lesson-01-election-0.8.0-tests.jar!/A.class, true",
    "jar:file:/target/lab/classes-1/lesson-01-election-target-test-classes.jar!/A.class, true",
    "jar:file:/target/lab/classes-1/lesson-01-election-target-classes.jar!/A.class, false",
  })
  void classesOfTestsAreRecognizedInTheBuildsOfMavenAndLab(String url, boolean isTest) {
    assertThat(AllowedInSubmissions.isInTests(url)).isEqualTo(isTest);
  }

  /** From Java 21 on, the compiler calls these methods for a switch with patterns. */
  @ParameterizedTest
  @ValueSource(strings = {"typeSwitch", "enumSwitch"})
  void switchWithPatternsIsAllowed(String bootstrap) {
    ClassWriter type = new ClassWriter(0);
    type.visit(Opcodes.V21, 0, "My", null, "java/lang/Object", null);
    type.newMethod("java/lang/runtime/SwitchBootstraps", bootstrap, "()V", false);
    assertThat(AllowedInSubmissions.PARTS.refused(type.toByteArray(), Set.of("My"))).isEmpty();
  }
}
