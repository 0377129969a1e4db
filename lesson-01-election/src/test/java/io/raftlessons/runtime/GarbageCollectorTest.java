package io.raftlessons.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GarbageCollectorTest {
  @ParameterizedTest
  @CsvSource({
    "JAVA_TOOL_OPTIONS, -Xms1g -XX:+UseG1GC -ea, -XX:+UseG1GC",
    "JDK_JAVA_OPTIONS, -XX:+UseZGC, -XX:+UseZGC",
    "_JAVA_OPTIONS, -XX:+UseParallelGC, -XX:+UseParallelGC",
    "JAVA_TOOL_OPTIONS, -XX:+UseMaximumCompactionOnSystemGC, -XX:+UseSerialGC",
    "MAVEN_OPTS, -XX:+UseG1GC, -XX:+UseSerialGC"
  })
  void childGetsTheCollectorThatItInheritsOrElseTheSerialOne(
      String variable, String value, String option) {
    assertThat(GarbageCollector.option(Map.of(variable, value))).isEqualTo(option);
  }
}
